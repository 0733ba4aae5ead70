# A folder with keys of the v2 store is refused untouched, until the operator gives them up
# Needs: curl
# Releases: etcd-3.4 etcd-3.5 etcd-newest

is_refused() {
  stop n1
  before=$(fingerprint n1)
  refuse "has keys in etcd's v2 store" etcd "${flags[@]}"
  refuse 'write-only-drop-data' etch --data-dir n1 -c 'get b'
  [ "$(fingerprint n1)" = "$before" ] || fail 'the folder was changed'
}

start n1 by "$RELEASE" --enable-v2 --snapshot-count 15 --heartbeat-interval 10 --election-timeout 100
flags=() && read_flags n1
# A health check leaves a request of the v2 API in the log, but no key.
curl -fsS "$(client n1)/health"
stop n1
etcdutl check v2store --data-dir n1

start n1 by "$RELEASE"
curl -fsS -XPUT "$(client n1)/v2/keys/a" -d value=x
etcdctl put b 1
is_refused

start n1 by "$RELEASE"
etch -c 'repeat 20 0 put b 2'
is_refused

start n1 by "$RELEASE"
expect '"value":"x"' curl -fsS "$(client n1)/v2/keys/a"
curl -fsS -XPUT "$(client n1)/v2/keys/late" -d value=x
crash n1
start n1 --enable-v2=false --v2-deprecation write-only-drop-data
etcdctl put b 3
stop n1
expect 3 etch --data-dir n1 -c 'get b'
