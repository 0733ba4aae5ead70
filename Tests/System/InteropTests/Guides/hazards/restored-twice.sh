# --member copes with the outdated members that a restore by etcdctl 3.4 leaves in later snapshots
# Needs: etcd-3.4

restore_with_etcdctl() {
  "$ETCH_TEST_ETCD_34_DIR/etcdctl" snapshot restore first.db --name n1 --data-dir n1 --initial-cluster "n1=$1" \
    --initial-advertise-peer-urls "$1" --initial-cluster-token second
  start n1 by etcd-3.4
  etcdctl snapshot save second.db
  lose n1
}

start n1 by etcd-3.4
etcdctl put key value
etcdctl snapshot save first.db
lose n1

restore_with_etcdctl "$(peer n2)"
refuse 'cannot use the member list' etch snapshot restore second.db --member n1 --data-dir n1

restore_with_etcdctl "$(peer n1)"
etch snapshot restore second.db --member n1 --data-dir n1
start n1 by etcd-3.4
expect value etcdctl get key
