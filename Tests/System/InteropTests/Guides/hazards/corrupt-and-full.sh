# fix nospace leaves the alarm CORRUPT, and the history that shows which member is right
# Needs: etcd-3.5
# Needs: curl

start n1 by etcd-3.5
etch -c 'put key old' -c 'put key new'
for alarm in CORRUPT NOSPACE; do
  curl -fsS "$(client n1)/v3/maintenance/alarm" -d '{"action":"ACTIVATE","memberID":"1","alarm":"'$alarm'"}'
done
refuse 'CORRUPT alarm is also raised' etch fix nospace
expect CORRUPT etcdctl alarm list
expect old etcdctl get key --rev 2
