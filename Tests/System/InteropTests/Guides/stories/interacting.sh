# Keys are written, read, watched, deleted and leased as the developer guide shows
# Guide: Interacting with etcd, https://etcd.io/docs/v3.5/dev-guide/interacting_v3/

start n1
etcdctl put foo bar         # revision = 2
etcdctl put foo1 bar1       # revision = 3
etcdctl put foo bar_new     # revision = 4
etcdctl put foo1 bar1_new   # revision = 5

expect $'foo\nbar_new' etcdctl get foo
expect '\x66\x6f\x6f' etcdctl get foo --hex
expect $'foo\nbar_new\nfoo1\nbar1_new' etcdctl get --prefix foo
expect $'foo\nbar_new\nfoo1\nbar1' etcdctl get --prefix --rev=4 foo
expect $'foo\nbar' etcdctl get --prefix --rev=2 foo
expect $'foo1\nbar1_new' etcdctl get --from-key foo1

# A watch from a past revision prints the events since then, and then new ones.
etcdctl watch --rev=2 foo >watched &
await $'PUT\nfoo\nbar\nPUT\nfoo\nbar_new' cat watched
etcdctl put foo bar_latest
await $'PUT\nfoo\nbar_latest' cat watched
kill $!

lease=$(etcdctl lease grant 60 | cut -d ' ' -f 2)
etcdctl put zoo1 val1 --lease="$lease"
expect 'attached keys([zoo1])' etcdctl lease timetolive --keys "$lease"
expect "lease $lease keepalived with TTL(60)" etcdctl lease keep-alive --once "$lease"
expect "lease $lease revoked" etcdctl lease revoke "$lease"
expect '"revision":8' etcdctl get zoo1 -w json

expect $'1\nfoo\nbar_latest' etcdctl del --prev-kv foo
expect 1 etcdctl del --prefix foo
expect 'compacted revision 5' etcdctl compact 5
refuse 'required revision has been compacted' etcdctl get --rev=4 foo
