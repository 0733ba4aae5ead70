# A cluster is lost, and three new members start from its last snapshot
# Guide: Disaster recovery, https://etcd.io/docs/v3.5/op-guide/recovery/#restoring-a-cluster

start n1 --snapshot-count 10
for number in $(seq 30); do etcdctl put "key/$number" value; done
etcdctl snapshot save snapshot.db
expect ' 31 ' etcdutl snapshot status snapshot.db -w table
lose n1

for member in n2 n3 n4; do
  etcdutl snapshot restore snapshot.db --name $member --data-dir $member --initial-cluster "$(cluster n2 n3 n4)" \
    --initial-cluster-token etcd-cluster-1 --initial-advertise-peer-urls "$(peer $member)"
done
start n2 n3 n4
expect value at n4 etcdctl get key/30
etcdctl put after 'the restore'
agree
stop all
start all
crash n2
await OK etcdctl put without n2
