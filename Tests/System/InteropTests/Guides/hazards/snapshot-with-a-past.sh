# A snapshot from etcd brings the true voters, and is refused if it has keys of the v2 store
# Needs: etcd-3.5
# Needs: curl

quick=(--strict-reconfig-check=false --snapshot-count 100)
start n1 by etcd-3.5 "${quick[@]}" --enable-v2
add n2 --learner
start n2 by etcd-3.5 "${quick[@]}"
await 'promoted in cluster' at n1 etcdctl member promote "$(at n1 id n2)"
# etcd keeps 5,000 entries for members that lag.
etch bench put --total 5400 --clients 100
add n3
start n3
grep -q 'applied snapshot' n3.log
await "$(at n1 etcdctl member list | grep n2)" at n3 etcdctl member list

stop n3
curl -fsS -XPUT "$(client n1)/v2/keys/a" -d value=x
etch bench put --total 5400 --clients 100
flags=() && read_flags n3
refuse "the cluster has keys in etcd's v2 store" etcd "${flags[@]}"
expect '"value":"x"' curl -fsS "$(client n1)/v2/keys/a"
start n3 --v2-deprecation write-only-drop-data
agree
