# The data of a corrupt member is deleted, and another member is replaced under its old name
# Guide: Data Corruption, https://etcd.io/docs/v3.5/op-guide/data_corruption/#restoring-a-corrupted-member

start n1 n2 n3 --snapshot-count 10
for number in $(seq 30); do etcdctl put "key/$number" value; done

stop n3
mv n3/member/snap moved-out
start n3 --initial-cluster-state existing
agree

stop n2
rm -r n2
await "removed from cluster" etcdctl member remove "$(id n2)"
add n2
start n2 --snapshot-count 10
agree
stop all
start all
etcdctl put still works
