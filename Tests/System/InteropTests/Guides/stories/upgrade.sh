# A cluster of etcd 3.4 is upgraded member by member
# Guide: Upgrade etcd from 3.4 to 3.5, https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/#upgrade-procedure
# Needs: etcd-3.4
# Needs: curl

start n1 n2 n3 by etcd-3.4
etcdctl put key value
expect '"etcdcluster":"3.4.0"' curl -s "$(client n1)/version"
at "$(leader)" etcdctl snapshot save backup.db
for member in n1 n2 n3; do
  stop $member
  start $member
  expect value at $member etcdctl get key
done
await '"etcdcluster":"3.5.0"' curl -s "$(client n1)/version"
agree
