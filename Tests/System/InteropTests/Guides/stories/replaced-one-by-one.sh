# The members switch to the other program one by one under load, and back
# Guide: Upgrade etcd from 3.4 to 3.5, https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/#upgrade-procedure
# Needs: etcd-3.5

start n1 n2 n3 by etcd-3.5 --snapshot-count 10
for number in $(seq 20); do etcdctl put "key/$number" value; done
at n1 etcdctl snapshot save backup.db
write_steadily
for member in n1 n2 n3; do
  stop $member
  start $member
done
agree
for member in n1 n2 n3; do
  stop $member
  start $member by etcd-3.5
done
end_writing
agree
