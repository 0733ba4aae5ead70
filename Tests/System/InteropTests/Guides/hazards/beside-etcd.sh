# Beside etcd, etch has the same hash at a compaction, and a downgrade that would never begin is refused
# Needs: etcd-newest

start n1 n2 by etcd-newest
stop n2
start n2
await OK etcdctl put a 1
etch -c 'put a 2' -c 'compaction 3 --physical'
await 'all the same' have_one_hash 3
# A restart forgets that hash.
stop n2
start n2
await "can't be compared" etch endpoint hashkv --rev 3
await OK etcdctl put a 3

refuse 'n2 runs the etch server' at n1 etch downgrade enable 3.4
refuse 'n2 runs the etch server' at n2 etch downgrade validate 3.4
