# A copy of a running member's database file is recent, and a restore says if the WAL beside the file has more

start n1
etcdctl put early copied
await copied etch --from-snapshot n1/member/snap/db get early
cp n1/member/snap/db copy.db
etcdctl put late logged
crash n1
# On a slow machine, another checkpoint may have followed.
cp copy.db n1/member/snap/db

expect 'n1 has newer entries' etch --warnings-as-errors snapshot restore n1/member/snap/db --skip-hash-check \
  --data-dir incomplete --initial-cluster "default=$(peer n2)" --initial-advertise-peer-urls "$(peer n2)"
etch --from-snapshot n1 snapshot save latest.db
expect logged etch --from-snapshot latest.db get late
