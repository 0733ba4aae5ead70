# All members stop and start again, before and after their first checkpoints
# Guide: Clustering Guide, https://etcd.io/docs/v3.5/op-guide/clustering/#static

start n1 n2 n3 --snapshot-count 10
etcdctl put age young
stop all
start all
expect young etcdctl get age

for number in $(seq 30); do etcdctl put "key/$number" value; done
for way in stop crash; do
  $way all
  start all
  etcdctl put "after/$way" written
done
expect 30 etcdctl get --prefix key/ --count-only -w fields
agree
