# A refused folder stays as it was, the advice spares the other members, and a repaired log is kept
# Needs: etcd-3.5

start n1 n2 n3 by etcd-3.5 --snapshot-count 10 --strict-reconfig-check=false
etch -c 'repeat 15 0 put key value'
agree
crash n3
flags=() && read_flags n3
log=$(echo n3/member/wal/*.wal)
# A sector that was written while those before it were not.
printf torn | dd of="$log" bs=1 seek=1048576 conv=notrunc
cp "$log" torn
touch n3/member/snap/db.tmp

before=$(fingerprint n3)
advice=$(etch --data-dir n3 -c ls 2>&1) && fail 'the shell opens the folder'
refuse 'address already in use' etcd "${flags[@]}" --listen-client-urls "$(client n1)"
refuse 'auth' etcd "${flags[@]}" --auth-token nonsense
[ "$(fingerprint n3)" = "$before" ] || fail 'the folder was changed'
[[ $advice == *'several members'* && $advice != *force-new-cluster* ]] || fail "$advice"

start n3
cmp torn "$log.broken"
grep -q "$log.broken" n3.log
agree
stop n3

dd if=/dev/zero of=n3/member/snap/db bs=4096 count=2 conv=notrunc
before=$(fingerprint n3)
refuse 'if the other members have a quorum, replace this member' etcd "${flags[@]}"
[ "$(fingerprint n3)" = "$before" ] || fail 'the folder was changed'
await 'removed from cluster' etcdctl member remove "$(id n3)"
mv n3 n3.old
add n3
start n3
agree
