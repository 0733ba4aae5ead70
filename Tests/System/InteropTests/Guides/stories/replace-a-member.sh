# A failed machine is replaced, and the cluster survives further failures
# Guide: Runtime reconfiguration, https://etcd.io/docs/v3.5/op-guide/runtime-configuration/#replace-a-failed-machine

start n1 n2 n3 --snapshot-count 10
for number in $(seq 30); do etcdctl put "key/$number" value; done
lose n3
await "removed from cluster" etcdctl member remove "$(id n3)"
add n4
start n4 --snapshot-count 10
expect value at n4 etcdctl get key/30
agree

# Restart the newest member first. Then any single member may fail.
for member in n4 n2 n1; do
  stop $member
  start $member
done
for member in n1 n2 n4; do
  crash $member
  await OK etcdctl put "without/$member" works
  start $member
done
expect 'started, n4' etcdctl member list
[ "$(etcdctl member list | wc -l)" -eq 3 ]
