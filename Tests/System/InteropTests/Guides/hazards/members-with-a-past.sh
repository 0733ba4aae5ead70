# A takeover keeps promotions, removals, changed URLs and users, whether a snapshot has them or only the log
# Releases: etcd-3.4 etcd-3.5 etcd-newest

quick=(--strict-reconfig-check=false --bcrypt-cost 4)
start n1 by "$RELEASE" "${quick[@]}"
add n4 --learner
# What etcd refuses is in its log, too.
refuse 'too many learner members' etcdctl member add n5 --peer-urls="$(peer n5)" --learner
etcdctl member remove "$(unstarted)"
for name in n2 n3; do
  add $name --learner
  start $name by "$RELEASE" "${quick[@]}" --snapshot-count "$([ $name = n2 ] && echo 5 || echo 100000)"
  await 'promoted in cluster' at n1 etcdctl member promote "$(at n1 id $name)"
done
refuse 'already exist' etcdctl member add n5 --peer-urls="$(peer n2)"
etcdctl member update "$(id n3)" --peer-urls="$(peer n6)"
stop n3
start n3 by "$RELEASE" --listen-peer-urls "$(peer n6)" --initial-advertise-peer-urls "$(peer n6)"
await OK etcdctl put key value
etcdctl user add root:secret
etcdctl user add nobody --no-password
etcdctl role add reader
# Only old releases store a permission whose range is empty.
etcdctl role grant-permission reader read b a || true
etcdctl user grant-role nobody reader
etcdctl auth enable
export ETCDCTL_USER=root:secret
for number in $(seq 6); do etcdctl put "key/$number" value; done
members=$(at n3 etcdctl member list)

stop n1
start n1
expect "$members" at n1 etcdctl member list
crash n2 n3
refuse '' etcdctl put alone 1 --command-timeout 1s
start n2 n3
for name in n2 n3; do [ "$(at $name etcdctl member list)" = "$members" ] || fail "$name has other members"; done
expect reader etcdctl user get nobody
crash n1
await OK etcdctl put without n1
agree
