# A leader or follower that loses its directory stops, and etcd's members carry on
# Releases: etcd-newest

start n1 n2 n3 by "$RELEASE"
stop n1
start n1
write_steadily
for part in n1 n1/member n1/member/wal; do
  [ $part != n1 ] || await '' etcdctl move-leader "$(id n1)"
  mv $part aside
  cp -R aside $part
  before=$(fingerprint $part)
  ends n1
  expect 'lost its data directory' cat n1.log
  expect 'its own data directory, and never from a backup' cat n1.log
  [ "$before" = "$(fingerprint $part)" ] || fail "the new $part was changed"
  await OK etcdctl put probe x
  rm -r $part
  mv aside $part
  start n1
done
end_writing
agree
