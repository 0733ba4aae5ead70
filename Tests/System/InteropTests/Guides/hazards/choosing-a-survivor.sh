# The directory whose WAL ends with the highest term and index has every acknowledged write, whatever its revision
# shellcheck disable=SC2154  # `expect` and `refuse` set $output.

start n1 n2 n3 --election-timeout 3000
etcdctl put first 1
old=$(leader)
others=()
for name in n1 n2 n3; do [ "$name" = "$old" ] || others+=("$name"); done
crash "${others[@]}"
# The leader logs these writes, but can't commit them.
writers=()
for number in 1 2 3 4 5 6 7 8 9 10; do
  etcdctl --command-timeout 2s put "failed$number" x &
  writers+=($!)
done
for writer in "${writers[@]}"; do wait "$writer" || true; done
crash "$old"
start "${others[@]}"
for key in a b c; do await OK etcdctl put "acknowledged/$key" 1; done
crash all

for name in n1 n2 n3; do
  expect 'the last entry of its WAL has term' etch --from-snapshot "$name" snapshot save "$name.db"
  sed -n "s/.*has term \([0-9]*\) and index \([0-9]*\)$/\1 \2 $name/p" <<<"$output"
done >ends
newest=$(sort -k1,1n -k2,2n ends | tail -n 1 | cut -d' ' -f3)
[ "$newest" != "$old" ]
etch snapshot restore "$newest.db" --data-dir restored
for key in a b c; do expect "acknowledged/$key" etch --data-dir restored get "acknowledged/$key"; done
