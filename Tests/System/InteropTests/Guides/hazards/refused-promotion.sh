# A learner whose promotion etcd has refused stays one, and can then be promoted
# Releases: etcd-3.4 etcd-3.5 etcd-newest

quick=(--strict-reconfig-check=false --heartbeat-interval 20 --election-timeout 200)
start n1 by "$RELEASE" "${quick[@]}"
add n2 --learner
start n2 by "$RELEASE" "${quick[@]}"
learner=$(at n1 id n2)
at n1 etcdctl member update "$learner" --peer-urls="$(peer n2),$(peer n3)"
# Releases after 3.5.30 keep the flag, and would promote it.
if [[ $(at n1 etcdctl member list) == *true* ]]; then return; fi
await_refusal 'can only promote a learner' at n1 etcdctl member promote "$learner"
stop n2 n1

start n1
expect OK etcdctl put alone 1
expect true etcdctl member list
start n2
await 'promoted in cluster' at n1 etcdctl member promote "$learner"
await OK at n2 etcdctl put both 1
crash all
start all
[[ $(at n1 etcdctl member list) != *true* ]] || fail 'n2 is a learner again'
