# A new member joins as a learner, and is promoted after catching up
# Guide: Runtime reconfiguration, https://etcd.io/docs/v3.5/op-guide/runtime-configuration/#add-a-new-member-as-learner

start n1 n2 n3
etcdctl put key value
add n4 --learner
refuse 'can only promote a learner member which is in sync with leader' etcdctl member promote "$(unstarted)"
refuse 'too many learner members in cluster' etcdctl member add n5 --peer-urls="$(peer n5)" --learner
start n4
refuse 'rpc not supported for learner' at n4 etcdctl get key
expect value at n4 etcdctl get key --consistency s

await 'promoted in cluster' etcdctl member promote "$(id n4)"
expect value at n4 etcdctl get key
refuse 'can only promote a learner member' etcdctl member promote "$(id n4)"
refuse 'member not found' etcdctl member promote 12345abcde
agree
