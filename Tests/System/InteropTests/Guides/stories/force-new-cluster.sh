# The last member of a lost cluster starts a new one with its data
# Guide: Disaster recovery, https://etcd.io/docs/v3.5/op-guide/recovery/#restoring-with-updated-membership

start n1 n2 n3 --snapshot-count 10
for number in $(seq 30); do etcdctl put "key/$number" value; done
agree
lose n1 n2
stop n3
ETCD_FORCE_NEW_CLUSTER=true start n3
[ "$(etcdctl member list | wc -l)" -eq 1 ]
expect value etcdctl get key/30

stop n3
start n3
for member in n4 n5; do
  add $member
  start $member
done
crash n3
await OK etcdctl put without n3
