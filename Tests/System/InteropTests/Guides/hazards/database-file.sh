# A copy of a running member's database file is recent, and a restore is refused if the WAL beside the file has more
# shellcheck disable=SC2154  # `expect` and `refuse` set $output.

start n1
etcdctl put early copied
await copied etch --from-snapshot n1/member/snap/db get early
cp n1/member/snap/db copy.db
etcdctl put late logged
crash n1
# On a slow machine, another checkpoint may have followed.
cp copy.db n1/member/snap/db

refuse 'n1 has newer entries' etch snapshot restore n1/member/snap/db --skip-hash-check --data-dir complete
[ ! -e complete ]
sed -n 's/^ *run: *//p' <<<"$output" >steps
bash -e steps
expect logged etch --data-dir complete get late

# The file alone
etch snapshot restore copy.db --skip-hash-check --data-dir alone
expect copied etch --data-dir alone get early
etcdutl snapshot restore n1/member/snap/db --skip-hash-check --data-dir as-in-etcd
refuse 'Key not found' etch --data-dir as-in-etcd get late
