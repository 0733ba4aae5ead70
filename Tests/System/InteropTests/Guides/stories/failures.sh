# A follower, the leader and a majority fail, and come back
# Guide: Failure modes, https://etcd.io/docs/v3.5/op-guide/failures/

start n1 n2 n3
leader=$(leader)
followers=$(running | grep -v "$leader")
etcdctl put before anything

crash ${followers%%$'\n'*}
etcdctl put without 'one follower'
start all

crash $leader
await OK etcdctl put without 'the old leader'
start all
agree

# Without a majority, writes fail and serializable reads work.
crash n1 n2
refuse '' etcdctl put without 'a majority'
expect 'the old leader' etcdctl get without --consistency s
expect "$(client n3)" etcdctl endpoint status
start all
etcdctl put with all
agree
