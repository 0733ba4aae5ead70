# A sole voter without its directory passes liveness probes and accepts logins, so that its keys can be saved
# Needs: curl

echo secret >key
start n1 --bcrypt-cost 4 --auth-token jwt,priv-key=key,sign-method=HS256
add n2 --learner
etcdctl put kept value
etcdctl user add root:secret
etcdctl auth enable
await '' rm -rf n1
await 'lost its data directory' curl -s "$(client n1)/health"
curl -sf "$(client n1)/health?serializable=true"
curl -sf "$(client n1)/livez"
etcdctl --user root:secret snapshot save rescued.db
expect value etcdctl --user root:secret get kept
