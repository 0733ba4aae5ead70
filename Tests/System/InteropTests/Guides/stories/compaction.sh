# History is compacted manually and automatically, and the file is defragmented online and offline
# Guide: Maintenance, https://etcd.io/docs/v3.5/op-guide/maintenance/#history-compaction-v3-api-key-value-database

start n1
for number in 1 2 3 4; do etcdctl put somekey "$number"; done
etcdctl compact 3
refuse 'required revision has been compacted' etcdctl get --rev=2 somekey
stop n1
start n1 --auto-compaction-retention=1s
etcdctl put somekey 5
await_refusal 'has been compacted' etcdctl get --rev=5 somekey

for number in $(seq 5); do head -c 1000000 /dev/zero | tr '\0' x | etcdctl put large; done
etcdctl del large
await_refusal 'has been compacted' etcdctl get --rev=11 large
expect 'Finished defragmenting' etcdctl defrag
stop n1
etcdutl defrag --data-dir n1
[ "$(wc -c <n1/member/snap/db)" -lt 1000000 ]
start n1
expect 5 etcdctl get somekey
