# Three members start with the same list of members
# Guide: Clustering Guide, https://etcd.io/docs/v3.5/op-guide/clustering/#static

refuse 'n1' etcd $(identity n1) --initial-cluster "$(cluster n2 n3)"
refuse '--initial-advertise-peer-urls' etcd $(identity n1) --initial-cluster "n1=$(peer n4),$(cluster n2 n3)"

start n1 n2 n3 --initial-cluster-token etcd-cluster-1 --initial-cluster-state new
etcdctl put foo bar
for member in n1 n2 n3; do expect bar at $member etcdctl get foo; done
expect 'is healthy' etcdctl endpoint health --cluster
