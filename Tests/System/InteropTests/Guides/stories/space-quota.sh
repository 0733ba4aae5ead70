# The store reaches its quota, and space is freed
# Guide: Maintenance, https://etcd.io/docs/v3.5/op-guide/maintenance/#space-quota

start n1 n2 n3 --quota-backend-bytes $((16 * 1024 * 1024))
put_megabyte() { dd if=/dev/urandom bs=1024 count=1024 2>/dev/null | etcdctl put key; }
await_refusal 'database space exceeded' put_megabyte
refuse 'database space exceeded' etcdctl put key value
expect 'alarm:NOSPACE' etcdctl alarm list
expect 'NOSPACE' etcdctl --write-out=table endpoint status

revision=$(etcdctl endpoint status --write-out=json | grep -Eo '"revision":[0-9]*' | grep -Eo '[0-9].*' | sed -n 1p)
expect "compacted revision $revision" etcdctl compact "$revision"
expect 'Finished defragmenting' etcdctl defrag --cluster
expect 'alarm:NOSPACE' etcdctl alarm disarm
etcdctl put newkey 123
expect '' etcdctl alarm list
agree
