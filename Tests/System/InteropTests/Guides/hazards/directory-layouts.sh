# Links, mounts and a separate WAL are not mistaken for a replaced directory
# Needs: mounts

exercise() {
  start "$@"
  etcdctl put key "$1"
  etcdctl defrag
  etcdctl put later "$1"
  stop "$1"
  refuse '' grep 'lost its data' "$1.log"
  expect "$1" etch --from-snapshot "$1/member/snap/db" get later
}

mkdir linked bound n2 layers n4
ln -s linked n1
exercise n1
mv n1/member/wal linked-wal
ln -s "$PWD/linked-wal" n1/member/wal
exercise n1
mount --bind bound n2
exercise n2
exercise n3 --wal-dir separate-wal

# The member's files begin in the lower layer, on another file system.
exercise n4
mount -t tmpfs tmpfs layers
mkdir layers/upper layers/work
mount -t overlay -o lowerdir=n4,upperdir=layers/upper,workdir=layers/work overlay n4
exercise n4

unset ETCDCTL_ENDPOINTS
etch --data-dir scratch -c 'put a 1' -c '!rm -r scratch'
[ ! -e scratch ] || fail 'the directory was created again'
