# PowerShell completion for etch, written by `etch completion powershell`.

Register-ArgumentCompleter -Native -CommandName etch -ScriptBlock {
  param($current, $line, $cursor)
  $withValue = '--file -f --command -c --variable -v --write-out -w --command-timeout --endpoints --context --ssh --cacert --cert --key --server-name --user --password --auth-jwt-token --dial-timeout --keepalive-time --keepalive-timeout --discovery-srv -d --discovery-srv-name --data-dir --from-snapshot --replay --listen --nodes --config-file --until --max-request-bytes --max-recv-bytes --limit --order --sort-by --consistency --min-mod-rev --max-mod-rev --min-create-rev --max-create-rev --exclude --exclude-optional --rev --lease --ttl --if-rev --within --fails-with --format --strip --depth --max-delete --into --regexp -e --max-count -m --after-context -A --before-context -B --context-lines -C --sort --with --only --settle --count --timeout --peer-urls --wait-timeout --metrics-urls --watch-time --new-user-password --member --wal-dir --name --initial-cluster --initial-cluster-token --initial-advertise-peer-urls --bump-revision --initial-memory-map-size --target-version --revisions --prefix --max-txn-ops --dest-prefix --dest-cert --dest-key --dest-cacert --dest-user --dest-password --load --total --clients --val-size --swap-with-value --swap-with-index --with-value --with-index --snapshot-count --heartbeat-interval --election-timeout --listen-peer-urls --listen-client-urls --max-wals --quota-backend-bytes --max-concurrent-streams --grpc-keepalive-min-time --grpc-keepalive-interval --grpc-keepalive-timeout --raft-read-timeout --raft-write-timeout --initial-cluster-state --advertise-client-urls --max-learners --auto-compaction-retention --auto-compaction-mode --v2-deprecation --cert-file --key-file --client-crl-file --client-cert-allowed-hostname --client-cert-allowed-cn --trusted-ca-file --peer-cert-file --peer-key-file --peer-client-cert-file --peer-client-key-file --peer-trusted-ca-file --peer-cert-allowed-cn --peer-cert-allowed-hostname --peer-crl-file --self-signed-cert-validity --cipher-suites --tls-min-version --tls-max-version --cors --host-whitelist --auth-token --bcrypt-cost --auth-token-ttl --listen-metrics-urls --listen-client-http-urls --metrics --logger --log-outputs --log-level --log-format --log-rotation-config-json --feature-gates --experimental-corrupt-check-time --experimental-compact-hash-check-time --experimental-watch-progress-notify-interval --experimental-warning-apply-duration --experimental-warning-unary-request-duration --log-output'.Split(' ')
  $first = $second = $previous = ''
  foreach ($element in $line.CommandElements | Select-Object -Skip 1) {
    if ($element.Extent.EndOffset -ge $cursor) { break }
    $word = $element.Extent.Text
    if ($withValue -ccontains $previous) { $previous = '' }
    elseif ($word.StartsWith('-')) { $previous = $word }
    else {
      $previous = ''
      if (-not $first) { $first = $word } elseif (-not $second) { $second = $word }
    }
  }
  $found = if ($withValue -ccontains $previous) {
    switch -CaseSensitive ($previous) {
      { $_ -cin '--format'.Split(' ') -and 'import' -cin $first, "$first $second" } { 'ndjson json yaml env properties csv folder'; break }
      { $_ -cin '--format'.Split(' ') -and 'diff' -cin $first, "$first $second" } { 'ndjson json yaml env properties csv folder'; break }
      '--write-out' { 'simple fields json protobuf table ndjson yaml' }
      '-w' { 'simple fields json protobuf table ndjson yaml' }
      '--order' { 'ASCEND DESCEND' }
      '--sort-by' { 'CREATE KEY MODIFY VALUE VERSION' }
      '--consistency' { 'l s' }
      '--format' { 'ndjson json yaml env folder' }
      '--sort' { 'name size count' }
      '--only' { 'put delete' }
      '--load' { 's small m medium l large xl xLarge' }
      '--initial-cluster-state' { 'new existing' }
      '--v2-deprecation' { 'not-yet write-only write-only-drop-data write-only-skip-check gone' }
      '--log-format' { 'json console' }
    }
  } elseif ($current.StartsWith('-')) {
    '--write-out --hex --command-timeout --show-secrets --help --endpoints --context --local --ssh --cacert --cert --key --server-name --user --password --auth-jwt-token --dial-timeout --keepalive-time --keepalive-timeout --insecure-skip-tls-verify --insecure-transport --insecure-discovery --discovery-srv --discovery-srv-name --debug --data-dir --from-snapshot --replay --listen --nodes --config-file --keep-going --readonly --salvage --until --strict --warnings-as-errors --atomic'
    switch -CaseSensitive ($first, "$first $second") {
      '' { '--file --command --version --variable --stay --echo --check --dry-run --run-let --batch' }
      'serve' { '--config-file --version --name --data-dir --wal-dir --snapshot-count --heartbeat-interval --election-timeout --listen-peer-urls --listen-client-urls --max-wals --quota-backend-bytes --max-txn-ops --max-request-bytes --max-concurrent-streams --grpc-keepalive-min-time --grpc-keepalive-interval --grpc-keepalive-timeout --socket-reuse-port --raft-read-timeout --raft-write-timeout --initial-advertise-peer-urls --initial-cluster --initial-cluster-state --initial-cluster-token --advertise-client-urls --strict-reconfig-check --max-learners --pre-vote --auto-compaction-retention --auto-compaction-mode --v2-deprecation --cert-file --key-file --client-cert-auth --client-crl-file --client-cert-allowed-hostname --client-cert-allowed-cn --skip-client-san-verification --trusted-ca-file --auto-tls --peer-cert-file --peer-key-file --peer-client-cert-file --peer-client-key-file --peer-client-cert-auth --peer-trusted-ca-file --peer-cert-allowed-cn --peer-cert-allowed-hostname --peer-auto-tls --peer-crl-file --self-signed-cert-validity --cipher-suites --tls-min-version --tls-max-version --cors --host-whitelist --auth-token --bcrypt-cost --auth-token-ttl --listen-metrics-urls --listen-client-http-urls --metrics --enable-grpc-gateway --logger --log-outputs --log-level --log-format --enable-log-rotation --log-rotation-config-json --feature-gates --experimental-initial-corrupt-check --experimental-corrupt-check-time --experimental-compact-hash-check-enabled --experimental-compact-hash-check-time --experimental-enable-lease-checkpoint --experimental-peer-skip-client-san-verification --experimental-watch-progress-notify-interval --experimental-warning-apply-duration --experimental-warning-unary-request-duration --force-new-cluster --debug --log-output' }
      'get' { '--prefix --from-key --limit --order --sort-by --keys-only --count-only --consistency --min-mod-rev --max-mod-rev --min-create-rev --max-create-rev --print-value-only --missing-ok --stream --recursive --exclude --exclude-optional --rev' }
      'put' { '--lease --prev-kv --ignore-value --ignore-lease --ttl --if-absent --if-rev --dry-run --yes' }
      'del' { '--prefix --from-key --prev-kv --range --dry-run --yes --recursive --exclude --exclude-optional' }
      'txn' { '--interactive --dry-run --yes --rev' }
      'assert' { '--within --fails --fails-with --rev' }
      'edit' { '--dry-run --yes' }
      'cp' { '--prefix --exclude --exclude-optional --if-rev --dry-run --yes --recursive --rev' }
      'mv' { '--prefix --exclude --exclude-optional --if-rev --dry-run --yes --recursive' }
      'export' { '--format --strip --nested --depth --spread-lists --prune --allow-empty --max-delete --dry-run --yes --prefix --recursive --exclude --exclude-optional --rev' }
      'import' { '--dry-run --yes --into --strip --exclude --exclude-optional --prune --max-delete --format --depth --spread-lists --skip-leased --allow-empty --allow-incomplete --salvage' }
      'browse' { '--rev' }
      'ls' { '--recursive --long --prefix --exclude --exclude-optional --rev' }
      'tree' { '--depth --prefix --recursive --exclude --exclude-optional --rev' }
      'find' { '--ignore-case --prefix --exclude --exclude-optional --recursive --rev' }
      'keys' { '--prefix --recursive --exclude --exclude-optional --rev' }
      'grep' { '--ignore-case --regexp --extended-regexp --fixed-strings --word-regexp --keys-only --files-with-matches --max-count --invert-match --files-without-match --count --quiet --only-matching --line-number --no-filename --after-context --before-context --context-lines --prefix --recursive --exclude --exclude-optional --rev' }
      'du' { '--count-only --sort --prefix --recursive --exclude --exclude-optional --rev' }
      'log' { '--prefix --limit --full --recursive --exclude --exclude-optional --rev' }
      'diff' { '--prefix --keys-only --exit-code --with --into --strip --prune --max-delete --format --depth --spread-lists --skip-leased --allow-empty --allow-incomplete --salvage --rev --recursive --exclude --exclude-optional' }
      'revert' { '--prefix --dry-run --yes --skip-leased --rev --recursive --exclude --exclude-optional' }
      'watch' { '--interactive --prefix --rev --only --prev-kv --progress-notify --settle --full --recursive --exclude --exclude-optional' }
      'await' { '--prefix --count --timeout --full --recursive --exclude --exclude-optional --rev' }
      'monitor' { '--clients --prefix --recursive --exclude --exclude-optional' }
      'lease revoke' { '--dry-run --yes' }
      'lease timetolive' { '--keys' }
      'lease list' { '--long' }
      'lease of' { '--rev' }
      'lease keep-alive' { '--once' }
      'lock' { '--ttl --timeout' }
      'elect' { '--listen --ttl' }
      'member list' { '--consistency' }
      'member add' { '--peer-urls --learner --wait --dry-run --yes --wait-timeout' }
      'member remove' { '--yes' }
      'member update' { '--peer-urls --yes' }
      'member replace' { '--dry-run --yes --wait-timeout --metrics-urls --move-old-data' }
      'member restart' { '--dry-run --yes --wait-timeout --watch-time --metrics-urls' }
      'status' { '--metrics-urls' }
      'health' { '--metrics-urls' }
      'top' { '--count --metrics-urls' }
      'endpoint health' { '--cluster' }
      'endpoint status' { '--cluster' }
      'endpoint hashkv' { '--cluster --rev' }
      'auth enable' { '--yes' }
      'auth disable' { '--yes' }
      'can' { '--prefix --from-key --recursive' }
      'user add' { '--interactive --new-user-password --no-password --exists-ok' }
      'user delete' { '--yes' }
      'user get' { '--detail' }
      'user passwd' { '--interactive --new-user-password --yes' }
      'user revoke-role' { '--yes' }
      'role add' { '--exists-ok' }
      'role delete' { '--yes' }
      'role grant-permission' { '--prefix --from-key --recursive' }
      'role revoke-permission' { '--prefix --from-key --yes --recursive' }
      'compaction' { '--physical --yes' }
      'defrag' { '--rolling --dry-run --yes --cluster --data-dir --timeout --metrics-urls' }
      'snapshot restore' { '--member --data-dir --dry-run --move-old-data --wal-dir --name --initial-cluster --initial-cluster-token --initial-advertise-peer-urls --skip-hash-check --bump-revision --mark-compacted' }
      'hashkv' { '--rev --timeout' }
      'migrate' { '--data-dir --target-version --force --timeout' }
      'alarm disarm' { '--yes' }
      'downgrade enable' { '--yes' }
      'fix nospace' { '--yes --dry-run --metrics-urls' }
      'bigkeys' { '--limit --prefix --recursive --exclude --exclude-optional --rev' }
      'hotkeys' { '--limit --revisions --depth --sort --prefix --recursive --exclude --exclude-optional --rev' }
      'make-mirror' { '--prefix --rev --max-txn-ops --dest-prefix --no-dest-prefix --dest-cert --dest-key --dest-cacert --dest-insecure-transport --dest-user --dest-password --yes' }
      'check perf' { '--load --prefix --auto-compact --auto-defrag --yes' }
      'check datascale' { '--load --prefix --auto-compact --auto-defrag --yes' }
      'check v2store' { '--data-dir --wal-dir' }
      'bench put' { '--total --clients --val-size --prefix --yes' }
      'bench get' { '--total --clients --val-size --prefix --yes --consistency' }
      'bench watch' { '--total --clients --val-size --prefix --yes' }
      'bench txn' { '--total --clients --val-size --prefix --yes' }
      'set' { '--ttl --swap-with-value --swap-with-index --dry-run --yes' }
      'mk' { '--ttl --dry-run --yes' }
      'update' { '--ttl --dry-run --yes' }
      'rm' { '--recursive --with-value --with-index --dry-run --yes --prefix --exclude --exclude-optional' }
      'mkdir' { '--rev' }
      'rmdir' { '--rev' }
    }
  } elseif (-not $second) {
    switch -CaseSensitive ($first) {
      '' { 'get put del txn assert edit cp mv export import browse ls tree find keys grep du log diff revert watch await monitor lease lock elect locks member move-leader status health top endpoint raft lab auth can user role compaction defrag snapshot hashkv migrate alarm downgrade fix bigkeys hotkeys make-mirror check bench repeat every time sleep explain echo completion options version help set mk update rm mkdir rmdir cluster-health serve manual' }
      'lease' { 'grant revoke timetolive list of keep-alive' }
      'member' { 'list add remove update promote replace restart' }
      'endpoint' { 'health status hashkv' }
      'lab' { 'status stop start kill pause resume partition delay drop disk heal timeline' }
      'auth' { 'enable disable status' }
      'user' { 'add delete get list passwd grant-role revoke-role' }
      'role' { 'add delete get list grant-permission revoke-permission' }
      'snapshot' { 'save status restore' }
      'alarm' { 'list disarm' }
      'downgrade' { 'validate enable cancel' }
      'fix' { 'nospace' }
      'check' { 'perf datascale v2store' }
      'bench' { 'put get watch txn' }
      'completion' { 'bash zsh fish powershell' }
      'help' { 'get put del txn assert edit cp mv export import browse ls tree find keys grep du log diff revert watch await monitor lease lock elect locks member move-leader status health top endpoint raft lab auth can user role compaction defrag snapshot hashkv migrate alarm downgrade fix bigkeys hotkeys make-mirror check bench repeat every time sleep explain echo completion options version help set mk update rm mkdir rmdir cluster-health all @keys @navigation @revisions @watches @leases @locks @members @health @lab @auth @maintenance @session @v2 getting-started shell leases scripts language results recipes connecting contexts developing time-travel files kubernetes access fault-lab serving metrics local-cluster clusters incidents findings error-messages recovery replay etcd-tools compatibility glossary promises changes benchmarks' }
    }
  }
  "$found".Split(' ') | Where-Object { $_ -and $_.StartsWith($current) } | Select-Object -Unique
}
