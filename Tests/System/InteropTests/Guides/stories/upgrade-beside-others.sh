# Members of etcd are upgraded beside one of another program, while clients write
# Guide: Upgrade etcd from 3.5 to 3.6, https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/#upgrade-procedure
# Needs: etcd-3.5
# Needs: etcd-newest

restart() {
  stop "$1"
  start "$@"
  agree
}

start n1 n2 by etcd-3.5 --snapshot-count 10
add n3
start n3 --snapshot-count 10
write_steadily
restart n1 by etcd-newest
restart n2 by etcd-newest
# The members may have agreed on a new cluster version since.
restart n3
restart n1 by etcd-newest
restart n2 by etcd-newest
end_writing
