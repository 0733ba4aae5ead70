# health finds a changed value although the idle cluster was compacted at its newest revision
# Needs: etcd-newest

start n1 n2 n3 by etcd-newest
await OK etcdctl put key original-value
revision=$(etcdctl get key -w fields | sed -n 's/^"Revision" : //p')
etcdctl compaction "$revision" --physical
await finished grep 'finished scheduled compaction' n3.log
stop n3
sed -i.saved s/original-value/tampered-value/g n3/member/snap/db
start n3 by etcd-newest
await_refusal 'the data on n3 differs' etch health 1s
