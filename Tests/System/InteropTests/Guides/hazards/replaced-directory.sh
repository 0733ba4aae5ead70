# A sole member leaves alone what replaces its directory, and refuses writes until its own is back

lost='lost its data directory'
start n1
etcdctl put origin backup
etcdctl snapshot save backup.db
set_aside() { rm -rf aside && mv "$1" aside; }
delete() { await '' rm -rf "$1"; }
restore() {
  rm -rf new
  etcdutl snapshot restore backup.db --data-dir new --name n1 --initial-cluster "$(cluster n1)" \
    --initial-advertise-peer-urls "$(peer n1)"
}

write_steadily
for part in n1 n1/member n1/member/wal n1/member/snap; do
  mv $part aside
  await_refusal "$lost" etcdctl put probe x
  refuse 'cluster is unhealthy' etch status
  mv aside $part
  await OK etcdctl put probe x
done
await load/ cat accepted
crash n1
start n1
end_writing

for part in '' /member /member/wal; do
  for removal in delete set_aside; do
    restore
    etcdctl put origin live
    $removal "n1$part"
    mv "new$part" "n1$part"
    # A WAL needs the database that belongs to it.
    [ "$part" != /member/wal ] || cp new/member/snap/* n1/member/snap
    before=$(fingerprint "n1$part")
    await_refusal "$lost" etcdctl put probe x
    refuse 'cannot write the checkpoint' etcdctl defrag
    etcdctl snapshot save rescued.db
    expect live etch --from-snapshot rescued.db get origin
    stop n1
    [ "$before" = "$(fingerprint "n1$part")" ] || fail "the new n1$part was changed"
    start n1
    expect backup etcdctl get origin
  done
done
