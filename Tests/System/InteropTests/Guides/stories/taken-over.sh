# The other program starts a stopped cluster on the same folders, and the first one takes it back
# Guide: Upgrade etcd from 3.4 to 3.5, https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/#upgrade-procedure
# Needs: etcd-3.5

start n1 n2 n3 by etcd-3.5 --snapshot-count 10
for number in $(seq 30); do etcdctl put "key/$number" value; done
stop all
start all
expect value etcdctl get key/30
for number in $(seq 30); do etcdctl put "more/$number" value; done
agree
stop all
start all by etcd-3.5
expect value etcdctl get more/30
await OK etcdctl put still works
agree
