# etcd finds the members and keys after etch was killed right after a takeover
# Needs: etcd-3.5
# Releases: etcd-3.5 etcd-newest etcd-3.7

quick=(--strict-reconfig-check=false --heartbeat-interval 20 --election-timeout 400)
start n1 by etcd-3.5 "${quick[@]}"
add n2 --learner
# The backend files miss the promotion. n1 has it only in its log, and n2 in a snapshot.
start n2 by etcd-3.5 "${quick[@]}" --snapshot-count 5
await 'promoted in cluster' at n1 etcdctl member promote "$(at n1 id n2)"
etch -c 'repeat 14 0 put key value'
stop all
start all
crash all

start all by "$RELEASE"
for name in n1 n2; do [[ $(at $name etcdctl member list) != *true* ]] || fail "$name lists a learner"; done
expect value etcdctl get key
crash n2
refuse '' etcdctl put alone 1 --command-timeout 1s
