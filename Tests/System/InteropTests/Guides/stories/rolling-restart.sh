# Members restart one after another while clients write. Then any single member may fail
# Guide: Maintenance, https://etcd.io/docs/v3.5/op-guide/maintenance/#raft-log-retention

start n1 n2 n3 --snapshot-count 10
write_steadily
for round in 1 2; do
  for member in n1 n3 n2; do
    stop $member
    start $member
  done
done
end_writing
agree

for member in n1 n2 n3; do
  crash $member
  await OK etcdctl put "without/$member" works
  start $member
done
agree
