# curl reads health and metrics, on a separate port if clients need certificates
# Guide: Monitoring etcd, https://etcd.io/docs/v3.5/op-guide/monitoring/
# Needs: curl

start n1 --listen-metrics-urls "$(client n2)"
for address in "$(client n1)" "$(client n2)"; do
  expect '"health":"true"' curl -sL "$address/health"
  expect 'etcd_disk_backend_commit_duration_seconds_bucket{le="0.002"}' curl -sL "$address/metrics"
  expect 'etcd_server_has_leader 1' curl -sL "$address/metrics"
done
