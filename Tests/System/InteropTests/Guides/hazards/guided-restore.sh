# After quorum loss, each member is restored with one command, and a member that returns with its old data stays out
# Releases: etcd-newest

export ETCD_HEARTBEAT_INTERVAL=50 ETCD_ELECTION_TIMEOUT=500
all=$(client n1),$(client n2),$(client n3)
everywhere() { ETCDCTL_ENDPOINTS=$all "$@"; }
restore() {
  refuse 'never overwrites' etch snapshot restore survivor.db --member "$1" --data-dir "$1"
  # shellcheck disable=SC2154 # `refuse` sets output.
  eval "$(sed -n 's/^ *run: *//p' <<<"$output" | grep -e "--member $1 ")"
  expect 'nothing to do' etch snapshot restore survivor.db --member "$1" --data-dir "$1" --move-old-data
}

start n1 n2 n3 by "$RELEASE"
await OK etcdctl put /registry/namespaces/kube-system saved
agree
crash n2 n3
await_refusal 'snapshot restore survivor.db --member n1' etch status --command-timeout 1s
etch snapshot save survivor.db
for wal in n1/member/wal elsewhere; do
  refuse 'still running' etch snapshot restore survivor.db --member n1 --data-dir n1 --wal-dir $wal
  [[ $output != *run:* ]] || fail "a command is suggested for a running member: $output"
done
crash n1

restore n1
restore n2
start n1 n2 by "$RELEASE"
await_refusal 'remedy: start n3.' everywhere etch status
[ "$(grep -c 'no answer' <<<"$output")" = 1 ] || fail "n3 has several rows: $output"

launch n3 "$(program "$RELEASE")"
await mismatch grep -i 'cluster ID mismatch' n1.log n2.log n3.log
# By its second election, the old member has asked the restored members for their votes.
await 2 grep -c -m 2 'is starting a new election' n3.log
for member in n1 n2; do await OK at $member etcdctl put "after/$member" written; done
await_refusal 'n3 has not joined' etch status
! is_ready n3 || fail 'the old member serves clients'
crash n3
expect '"Count" : 0' env -u ETCDCTL_ENDPOINTS etch --from-snapshot n3 get after/ --prefix -w fields

restore n3
start n3 by "$RELEASE"
await saved at n3 etcdctl get /registry/namespaces/kube-system
await '"Revision" : 10000000' at n3 etcdctl get after/n2 -w fields
await_refusal compacted etcdctl get /registry/namespaces/kube-system --rev 2
agree
await 'cluster is healthy' etch status
