# CORRUPT names the member that differs from the majority, and the remedy compares at one revision

etch --nodes 1 -c 'put key right' -c 'snapshot save right.db'
etch --nodes 1 -c 'put key wrong' -c 'snapshot save wrong.db'
for name in n1 n2 n3; do
  etcdutl snapshot restore "$([ $name = n3 ] && echo wrong || echo right).db" --name $name --data-dir $name \
    --initial-cluster "$(cluster n1 n2 n3)" --initial-advertise-peer-urls "$(peer $name)"
done
start n1 n2 n3 --corrupt-check-time 1s
await_refusal 'alarm CORRUPT for n3' etch status
report=$(etch status) || true
[ "$(grep -c '^http.*CORRUPT' <<<"$report")" = 1 ] || fail "$report"
hashes=$(etch -c "$(grep -o 'endpoint hashkv --cluster --rev [0-9]*' <<<"$report")")
expect "$(client n3)" uniq -u -f1 <(sort -k2 <<<"$hashes")
