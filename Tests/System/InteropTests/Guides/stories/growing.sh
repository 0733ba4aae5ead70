# A cluster grows from one member to five, and survives the loss of any two
# Guide: Runtime reconfiguration, https://etcd.io/docs/v3.5/op-guide/runtime-configuration/#change-the-cluster-size

start n1 --snapshot-count 10
for member in n2 n3 n4 n5; do
  add $member
  start $member --snapshot-count 10
done
for pair in 'n1 n2' 'n3 n4' 'n5 n1' 'n2 n3' 'n4 n5'; do
  crash $pair
  await OK etcdctl put "without/$pair" works
  start $pair
done
agree
expect 5 etcdctl get --prefix without/ --count-only -w fields
