# Members change their addresses
# Guide: Runtime reconfiguration, https://etcd.io/docs/v3.5/op-guide/runtime-configuration/#update-a-member

start n1 n2 n3 --snapshot-count 10
for number in $(seq 20); do etcdctl put "key/$number" value; done

# The peer URL must first be changed in the cluster. For the client URL, a restart is enough.
await 'updated in cluster' etcdctl member update "$(id n3)" --peer-urls="$(peer n4)"
stop n3
start n3 --listen-peer-urls "$(peer n4)" --initial-advertise-peer-urls "$(peer n4)"
agree
stop n2
start n2 --advertise-client-urls "$(client n2),$(client n4)" --listen-client-urls "$(client n2),$(client n4)"
await "$(client n4)" etcdctl member list
expect value at n4 etcdctl get key/20

# The members also find each other at the new URLs after all were stopped.
stop all
start all
crash n1
await OK etcdctl put without n1
