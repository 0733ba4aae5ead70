# The disk of one member is full. The cluster continues, and the member returns when there is space
# Guide: Failure modes, https://etcd.io/docs/v3.5/op-guide/failures/#minor-followers-failure
# Needs: mounts

mkdir n3
# At its start, etcd reserves two WAL files of 64 MB at once, and fails if the spare one takes the space first.
mount -t tmpfs -o size=160m tmpfs n3
start n1 n2 n3
etcdctl put key value
while head -c 1000000 /dev/zero >>n3/filler; do :; done
# The first write may fail, if n3 is the leader.
put_large() { head -c 1000000 /dev/zero | tr '\0' x | etcdctl put large; }
# The log reserves 64 MB from the start.
for number in $(seq 120); do ! runs n3 || put_large || true; done
ends n3
await OK etcdctl put without n3

rm n3/filler
start n3
agree
