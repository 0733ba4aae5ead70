# A member of an old cluster still runs at a URL of the new one, and its hash raises no alarm there
# Needs: etcd-3.5

# etch refuses the question. etcd 3.5.1 answers it, and names its own cluster.
start n3 --initial-cluster-token old
start n4 by etcd-3.5 --initial-cluster-token old
for key in a b c d e; do
  for old in n3 n4; do at $old etcdctl put $key old; done
done
start n1 n2 n5 --initial-cluster "$(cluster n1 n2 n3 n4 n5)" --initial-cluster-token new \
  --experimental-corrupt-check-time 1s
# Two rounds, so that the first has been judged.
has_asked_twice() { [ "$(cat n1.log n2.log n5.log | grep -c 'failed hash kv request')" -ge 4 ] && echo asked; }
await asked has_asked_twice
[ -z "$(at n1 etcdctl alarm list)" ] || fail 'the new cluster has an alarm'
expect OK at n1 etcdctl put a new
