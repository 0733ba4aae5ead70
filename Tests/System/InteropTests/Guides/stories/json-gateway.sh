# curl reads and writes keys, watches them, and authenticates
# Guide: Why gRPC gateway, https://etcd.io/docs/v3.5/dev-guide/api_grpc_gateway/
# Needs: curl

call() { curl -sL "$(client n1)/v3/$1" -X POST -d "$2" "${@:3}"; }

start n1
call kv/put '{"key": "Zm9v", "value": "YmFy"}'
expect '"value":"YmFy"' call kv/range '{"key": "Zm9v", "range_end": "Zm9w"}'
call watch '{"create_request": {"key":"Zm9v", "start_revision":"2"} }' -N >watched &
await '"value":"YmFy"' cat watched
expect '"succeeded":true' call kv/txn \
  '{"compare":[{"target":"CREATE","key":"Zm9v","createRevision":"2"}],"success":[{"requestPut":{"key":"Zm9v","value":"YmFy"}}]}'

call auth/user/add '{"name": "root", "password": "pass"}'
call auth/role/add '{"name": "root"}'
call auth/user/grant '{"user": "root", "role": "root"}'
call auth/enable '{}'
expect 'user name is empty' call kv/put '{"key": "Zm9v", "value": "YmFy"}'
token=$(call auth/authenticate '{"name": "root", "password": "pass"}' | sed 's/.*"token":"\([^"]*\)".*/\1/')
expect '"revision":"4"' call kv/put '{"key": "Zm9v", "value": "YmFy"}' -H "Authorization: $token"
