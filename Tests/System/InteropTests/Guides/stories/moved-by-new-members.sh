# A cluster moves to another program and back, by new members that replace the old ones, while clients write
# Guide: Runtime reconfiguration, https://etcd.io/docs/v3.5/op-guide/runtime-configuration/#cluster-reconfiguration-operations
# Needs: etcd-3.5

# A leader that is removed may end before it has answered.
remove() {
  local members
  etcdctl member remove "$(id "$1")" || true
  members=$(etcdctl member list) && [[ $members != *", $1, "* ]] && echo gone
}

replace() {
  await gone remove "$1"
  ends "$1"
  add "$2"
  start "${@:2}"
  agree
}

start n1 n2 n3 by etcd-3.5 --snapshot-count 10
write_steadily
for number in 1 2 3; do replace n$number n$((number + 3)); done
for number in 4 5 6; do replace n$number n$((number + 3)) by etcd-3.5; done
end_writing
