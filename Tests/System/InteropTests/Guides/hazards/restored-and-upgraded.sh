# The members from before a restore or --force-new-cluster stay gone
# Needs: etcd-3.4
# Needs: etcd-3.5
# Releases: etcd-3.4 etcd-3.5 etcd-newest

is_alone() {
  [ "$(etcdctl member list | cut -d, -f3)" = " $1" ] || fail "$1 is not alone: $(etcdctl member list)"
  expect value etcdctl get key
  etcdctl put after "$1"
  stop "$1"
}
restore() { "$1" snapshot restore backup.db --name "$2" --data-dir "$2" --initial-cluster "$(cluster "$2")" \
  --initial-advertise-peer-urls "$(peer "$2")"; }

start n1 n2 by etcd-3.4
etcdctl put key value
at n1 etcdctl get key
at n1 etcdctl snapshot save backup.db
crash all

ETCD_FORCE_NEW_CLUSTER=true start n1 by "$RELEASE"
stop n1
start n1
is_alone n1

tool=$ETCH_TEST_ETCD_35_DIR/etcdutl
[ "$RELEASE" != etcd-3.4 ] || tool=$ETCH_TEST_ETCD_34_DIR/etcdctl
restore "$tool" n3
start n3
is_alone n3

restore "$ETCH_TEST_ETCD_34_DIR/etcdctl" n4
start n4 by "$RELEASE"
stop n4
start n4
is_alone n4
