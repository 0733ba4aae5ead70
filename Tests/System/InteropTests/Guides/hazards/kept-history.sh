# Opening etcd's directory keeps the WAL files that a replay needs, and so does --max-wals
# Releases: etcd-newest

offline() { env -u ETCDCTL_ENDPOINTS etch "$@"; }
start n1 by "$RELEASE"
etcdctl put /a precious
etcdctl del /a
head -c 1400000 /dev/zero | tr '\0' x >large
for _ in $(seq 48); do etcdctl put filler <large; done
etcdctl compaction --physical 51
stop n1

find n1 -type f >files
offline --readonly --data-dir n1 get --prefix /a
xargs ls <files
offline --data-dir n1 put b 1
start n1 --max-wals 2
etcdctl defrag
stop n1
expect precious offline --replay n1 log /a

start n1 --max-wals 1
etcdctl defrag
stop n1
refuse '' ls n1/member/wal/0000000000000000-0000000000000000.wal
start n1 by "$RELEASE"
expect 1 etcdctl get b
