# Logins work as in etcdctl: with a colon in the name, a token from a file, and members that have different JWT keys
# shellcheck disable=SC2154  # `expect` and `refuse` set $output.
# Needs: curl

for name in n1 n2; do echo "key of $name" >"$name.key"; done
start n1 n2 --bcrypt-cost 4 --auth-token jwt,priv-key=n1.key,sign-method=HS256
etcdctl user add root:secret
etcdctl user add system:app --new-user-password Pw12345
etcdctl user grant-role root root
etcdctl user grant-role system:app root
etcdctl auth enable

expect OK etch --user system:app --password Pw12345 put a 1
expect OK env ETCDCTL_USER=system:app ETCDCTL_PASSWORD=Pw12345 etcdctl put a 1
expect OK etch --user root:secret -c 'login system:app --password Pw12345' -c 'put a 1'
etch --endpoints "$(client n1)" --user system:app --password Pw12345 watch a --settle 100ms -- \
  etch --endpoints "$(client n1)" put inherited login &
await login etch --user root:secret get inherited
kill $!
refuse 'a colon is part of the name' etch --user root:secret --password secret get a
[[ $output != *secret* ]]

token=$(curl -s "$(client n1)/v3/auth/authenticate" -d '{"name":"root","password":"secret"}' |
  sed 's/.*"token":"\([^"]*\)".*/\1/')
expect OK etch --auth-jwt-token "$token"$'\n' put a 1
refuse 'contains a line break' etch --auth-jwt-token "$token"$'\nx' put a 1

stop n2
sed -i.old s/n1.key/n2.key/ n2.flags
start n2
await 'is healthy' etcdctl --user root:secret endpoint health
for _ in 1 2 3; do expect 'is healthy' etcdctl --user root:secret endpoint health --cluster; done
