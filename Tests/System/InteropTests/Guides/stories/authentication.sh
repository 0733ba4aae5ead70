# Users and roles are added, and authentication is enabled while clients write
# Guide: Role-based access control, https://etcd.io/docs/v3.5/op-guide/authentication/rbac/

start n1 n2 n3 --bcrypt-cost 4
write_steadily
# A debug build takes seconds to check a password on a busy machine.
export ETCDCTL_COMMAND_TIMEOUT=60s
printf 'rootpw\nrootpw\n' | etcdctl user add root
echo 'writerpw' | etcdctl user add writer --interactive=false
etcdctl role add writer
etcdctl role grant-permission writer --prefix=true readwrite /pub/
etcdctl role grant-permission writer read /foo
etcdctl user grant-role writer writer
expect '[/pub/, /pub0) (prefix /pub/)' etcdctl role get writer

etcdctl auth enable
refuse 'user name is empty' etcdctl put load/x y
export ETCDCTL_USER=root:rootpw
end_writing

unset ETCDCTL_USER
etcdctl --user writer:writerpw put /pub/key value
expect value etcdctl --user writer --password writerpw get /pub/key
echo writerpw | expect value etcdctl --user writer get /pub/key
refuse 'permission denied' etcdctl --user writer:writerpw put /foo bar
refuse 'watch is canceled by the server' etcdctl --user writer:writerpw watch /bar
refuse 'authentication failed' etcdctl --user writer:wrong get /pub/key

# A restarted member and a new leader know the users, too.
for member in n1 n2 n3; do
  stop $member
  start $member
done
expect value etcdctl --user writer:writerpw get /pub/key
etcdctl --user root:rootpw auth disable
etcdctl put /foo bar
