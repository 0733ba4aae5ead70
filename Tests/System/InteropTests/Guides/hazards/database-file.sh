# A copy of a running member's database file is recent, and a restore is refused if the WAL beside the file has more
# shellcheck disable=SC2154  # `expect` and `refuse` set $output.

start n1
etcdctl put early copied
read_copy() { cp n1/member/snap/db copy.db && etch --from-snapshot copy.db get early; }
await copied read_copy
etcdctl put late logged
crash n1
# On a slow machine, another checkpoint may have followed.
cp copy.db n1/member/snap/db

refuse 'n1 has newer entries' etch snapshot restore n1/member/snap/db --skip-hash-check --data-dir complete
[ ! -e complete ]
sed -n 's/^ *run: *//p' <<<"$output" >steps
bash -e steps
expect logged etch --data-dir complete get late

refuse 'n1 has newer entries' etch --from-snapshot n1/member/snap/db get late
refuse 'n1 has newer entries' etch --nodes 1 import n1/member/snap/db
expect logged etch --from-snapshot n1 get late

# The file alone
expect copied etch --salvage --from-snapshot n1/member/snap/db get early
etch snapshot restore copy.db --skip-hash-check --data-dir alone
expect copied etch --data-dir alone get early
etcdutl snapshot restore n1/member/snap/db --skip-hash-check --data-dir as-in-etcd
refuse 'Key not found' etch --data-dir as-in-etcd get late
