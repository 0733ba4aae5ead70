# A cluster with a new token is built member by member at the addresses of the old one

start n1 n2 n3 --initial-cluster-token old
etcdctl put key old
stop n1
rm -r n1
flags=() && read_flags n1
refuse 'has already been bootstrapped' etcd "${flags[@]}"
stop n2
rm -r n2
start n1 n2 --initial-cluster-token new
[ -z "$(at n1 etcdctl get key)" ] || fail 'n1 is in the old cluster'
