# A member stops, and the cluster continues without it
# Guide: Set up a local cluster, https://etcd.io/docs/v3.5/dev-guide/local_cluster/#testing-fault-tolerance

start n1 n2 n3
expect 'started, n2' etcdctl member list
stop n2
await OK etcdctl put key hello
expect hello etcdctl get key
refuse 'Error: ' at n2 etcdctl get key
start n2
expect hello at n2 etcdctl get key
