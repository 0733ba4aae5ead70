# A member's client URL is refused as a peer URL, unless the user insists
# shellcheck disable=SC2154  # `expect` and `refuse` set $output.

start n1
refuse 'is also the client URL of n1' etch member add n2 "$(client n1)" --learner
refuse 'client URL of n1' etch member add n2 "$(client n1)" --wait
refuse 'add --yes' etch member update n1 "$(client n1)"
expect "n1, $(peer n1), $(client n1)" etcdctl member list
[ "$(wc -l <<<"$output")" -eq 1 ]
etch member update n1 "$(client n1)" --yes
expect "n1, $(client n1), $(client n1)" etcdctl member list
