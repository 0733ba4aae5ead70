# A request of v2 from a member of etcd 3.5 doesn't stay in the log, where etcd 3.7 would fail on it
# Needs: etcd-3.5
# Releases: etcd-3.5 etcd-3.7

quick=(--strict-reconfig-check=false --heartbeat-interval 20 --election-timeout 400)
start n1 "${quick[@]}"
add n2
# It publishes its name as the last entry of the log.
start n2 by etcd-3.5 "${quick[@]}"
# The files of earlier checkpoints are removed once the log has a record of this one.
is_recorded() {
  local index files=(n1/member/snap/*.snap)
  index=$(at n2 etcdctl endpoint status -w fields | sed -n 's/"RaftIndex" : //p')
  [[ ${#files[@]} == 1 && ${files[0]} == *-$(printf %016x "$index").snap ]]
}
await '' is_recorded
crash n1
start n1 by "$RELEASE"
await OK at n1 etcdctl put key value
