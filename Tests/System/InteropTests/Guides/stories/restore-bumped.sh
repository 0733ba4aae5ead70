# A snapshot is restored with higher revisions, for clients that have seen later ones
# Guide: Disaster recovery, https://etcd.io/docs/v3.5/op-guide/recovery/#restoring-with-revision-bump
# Needs: etcd-3.5

# etcd has this since 3.5.10.
etcdutl snapshot restore --help 2>&1 | grep -e --bump-revision || return 0

start n1
for number in $(seq 10); do etcdctl put key "$number"; done
etcdctl snapshot save snapshot.db
for number in $(seq 11 20); do etcdctl put key "$number"; done
lose n1

refuse '--mark-compacted required' etcdutl snapshot restore snapshot.db --bump-revision 1000 --data-dir refused
for member in n2 n3; do
  etcdutl snapshot restore snapshot.db --bump-revision 1000000000 --mark-compacted --name $member --data-dir $member \
    --initial-cluster "$(cluster n2 n3)" --initial-advertise-peer-urls "$(peer $member)"
done
start n2 n3
expect 10 etcdctl get key
expect '"revision":1000000011' etcdctl get key -w json
refuse 'watch is canceled by the server' etcdctl watch key --rev 15
etcdctl put key later
expect '"revision":1000000012' etcdctl get key -w json
agree

# etcd reads the same folders, and has the same hash.
stop n3
start n3 by etcd-3.5
agree
stop all
start all
expect later etcdctl get key
