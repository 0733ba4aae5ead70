# A removed member stops by itself, and can't return
# Guide: Runtime reconfiguration, https://etcd.io/docs/v3.5/op-guide/runtime-configuration/#remove-a-member

start n1 n2 n3
removed=$(leader)
await 'removed from cluster' etcdctl member remove "$(id "$removed")"
ends "$removed"
await OK etcdctl put without "$removed"
launch "$removed" "$programs/etcd"
ends "$removed"
expect "$removed" etcdctl get without
