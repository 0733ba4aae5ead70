# The shell sends etcd 3.5.1 no transaction that only reads, which can crash it, and ends its lease renewals properly
# Needs: etcd-3.5
# Needs: curl

calls() { curl -fsS "$(client n1)/metrics" | grep "^grpc_server_handled_total.*grpc_method=\"$1\"" | grep -v ' 0$'; }

start n1 by etcd-3.5
for number in $(seq 300); do echo "put /app/d$((number % 5))/$number value"; done | etch
etch export /app/ keys
etch -c 'ls /app' -c 'ls -l /app/d1' -c 'du -c /app' -c 'diff --prefix /app/@100' -c 'import keys' \
  -c 'revert --prefix /app/@100 --dry-run'
refuse '' calls Txn

etch -c 'let id = lease grant 60' -c "repeat 3 0 lease keep-alive --once \$id"
await 'grpc_code="OK"' calls LeaseKeepAlive
[ "$(calls LeaseKeepAlive | grep -c .)" = 1 ] || fail "renewals have failed: $(calls LeaseKeepAlive)"

stop n1
start n1 by etcd-3.5 --quota-backend-bytes 1
refuse 'database space exceeded' etcdctl put one more
expect /app/d4/ etch -c 'ls /app' -c 'ls -l /app/d1' -c 'du -c /app'
