# A new member starts from a copy of the database file, and others join it
# Guide: Disaster recovery, https://etcd.io/docs/v3.5/op-guide/recovery/#snapshotting-the-keyspace

start n1
for number in $(seq 30); do etcdctl put "key/$number" value; done
stop n1
cp n1/member/snap/db snapshot.db
lose n1
refuse 'snapshot missing hash' etcdutl snapshot restore snapshot.db --data-dir refused
etcdutl snapshot restore snapshot.db --skip-hash-check --name n2 --data-dir n2 --initial-cluster "$(cluster n2)" \
  --initial-advertise-peer-urls "$(peer n2)"
start n2
expect value etcdctl get key/30
for member in n3 n4; do
  add $member
  start $member
done
agree
