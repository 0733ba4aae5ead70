# A transaction changes a user's email and phone number, and a lock admits one client at a time
# Guide: How to make multiple writes in a transaction, https://etcd.io/docs/v3.5/tutorials/how-to-transactional-write/

start n1
etcdctl put /users/12345/email 'old.address@johndoe.com'
etcdctl put /users/12345/phone '123-456-7890'
update() {
  etcdctl txn --interactive <<'END'
value("/users/12345/email") = "old.address@johndoe.com"

put /users/12345/email "new.address@johndoe.com"
put /users/12345/phone "098-765-4321"

get /users/12345/email

END
}
expect SUCCESS update
expect $'FAILURE\n\n/users/12345/email\nnew.address@johndoe.com' update

# The second client gets the lock when the first one releases it.
etcdctl lock mutex1 >first &
holder=$!
await 'mutex1/' cat first
etcdctl lock mutex1 echo 'mine now' >second &
[ ! -s second ]
kill $holder
await 'mine now' cat second
