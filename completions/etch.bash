# bash completion for etch, written by `etch completion bash`.

_etch() {
  # Bash has split the words also at : and =, as in --endpoints=10.0.0.1:2379.
  local words=("${COMP_WORDS[0]}") last=0 word
  for word in "${COMP_WORDS[@]:1:COMP_CWORD}"; do
    if [[ -n $word && ($word == [:=]* || ${words[last]} == *[:=]) ]]; then words[last]+=$word
    else words[++last]=$word; fi
  done
  local current=${words[last]} previous=${words[last-1]} first= second= index
  if [[ $current == *['<>'] ]]; then current= previous='<'; fi
  if [[ $previous == *['<>'] ]]; then _etch_paths -f; return; fi
  if [[ " ${words[*]:0:last} " == *' -- '* ]]; then
    if [[ $previous == -- && $current != */* ]]; then _etch_paths -c; else _etch_paths -f; fi
    return
  fi
  if [[ $current == -*=* ]]; then previous=${current%%=*} current=${current#*=}; fi
  if [[ ${words[last]} == --local=* ]]; then _etch_paths -f; return; fi
  local everywhere='--write-out --hex --command-timeout --show-secrets --help --endpoints --context --local --ssh --cacert --cert --key --server-name --user --password --auth-jwt-token --dial-timeout --keepalive-time --keepalive-timeout --insecure-skip-tls-verify --insecure-transport --insecure-discovery --discovery-srv --discovery-srv-name --debug --data-dir --from-snapshot --replay --listen --nodes --config-file --keep-going --readonly --salvage --until --strict --warnings-as-errors --atomic'
  for ((index = 1; index < last; index++)); do
    case ${words[index]} in
      --file|-f|--command|-c|--variable|-v|--write-out|-w|--command-timeout|--endpoints|--context|--ssh|--cacert|--cert|--key|--server-name|--user|--password|--auth-jwt-token|--dial-timeout|--keepalive-time|--keepalive-timeout|--discovery-srv|-d|--discovery-srv-name|--data-dir|--from-snapshot|--replay|--listen|--nodes|--config-file|--until|--max-request-bytes|--max-recv-bytes|--limit|--order|--sort-by|--consistency|--min-mod-rev|--max-mod-rev|--min-create-rev|--max-create-rev|--exclude|--exclude-optional|--rev|--lease|--ttl|--if-rev|--within|--fails-with|--format|--strip|--depth|--max-delete|--into|--regexp|-e|--max-count|-m|--after-context|-A|--before-context|-B|--context-lines|-C|--sort|--with|--only|--settle|--count|--timeout|--peer-urls|--wait-timeout|--metrics-urls|--watch-time|--new-user-password|--member|--wal-dir|--name|--initial-cluster|--initial-cluster-token|--initial-advertise-peer-urls|--bump-revision|--initial-memory-map-size|--target-version|--revisions|--prefix|--max-txn-ops|--dest-prefix|--dest-cert|--dest-key|--dest-cacert|--dest-user|--dest-password|--load|--total|--clients|--val-size|--swap-with-value|--swap-with-index|--with-value|--with-index|--snapshot-count|--heartbeat-interval|--election-timeout|--listen-peer-urls|--listen-client-urls|--max-wals|--quota-backend-bytes|--max-concurrent-streams|--grpc-keepalive-min-time|--grpc-keepalive-interval|--grpc-keepalive-timeout|--raft-read-timeout|--raft-write-timeout|--initial-cluster-state|--advertise-client-urls|--max-learners|--auto-compaction-retention|--auto-compaction-mode|--v2-deprecation|--cert-file|--key-file|--client-crl-file|--client-cert-allowed-hostname|--client-cert-allowed-cn|--trusted-ca-file|--peer-cert-file|--peer-key-file|--peer-client-cert-file|--peer-client-key-file|--peer-trusted-ca-file|--peer-cert-allowed-cn|--peer-cert-allowed-hostname|--peer-crl-file|--self-signed-cert-validity|--cipher-suites|--tls-min-version|--tls-max-version|--cors|--host-whitelist|--auth-token|--bcrypt-cost|--auth-token-ttl|--listen-metrics-urls|--listen-client-http-urls|--metrics|--logger|--log-outputs|--log-level|--log-format|--log-rotation-config-json|--feature-gates|--experimental-corrupt-check-time|--experimental-compact-hash-check-time|--experimental-watch-progress-notify-interval|--experimental-warning-apply-duration|--experimental-warning-unary-request-duration|--log-output) ((index++)) ;;
      *['<>']) ((index++)) ;;
      -*) ;;
      *)
        if [[ -z $first ]]; then first=${words[index]}; else second=${words[index]}; break; fi ;;
    esac
  done
  case $first,$second,$previous in
    import,*,--format) _etch_words 'ndjson json yaml env properties csv folder'; return ;;
    diff,*,--format) _etch_words 'ndjson json yaml env properties csv folder'; return ;;
  esac
  case $previous in
    --write-out|-w) _etch_words 'simple fields json protobuf table ndjson yaml'; return ;;
    --order) _etch_words 'ASCEND DESCEND'; return ;;
    --sort-by) _etch_words 'CREATE KEY MODIFY VALUE VERSION'; return ;;
    --consistency) _etch_words 'l s'; return ;;
    --format) _etch_words 'ndjson json yaml env folder'; return ;;
    --sort) _etch_words 'name size count'; return ;;
    --only) _etch_words 'put delete'; return ;;
    --load) _etch_words 's small m medium l large xl xLarge'; return ;;
    --initial-cluster-state) _etch_words 'new existing'; return ;;
    --v2-deprecation) _etch_words 'not-yet write-only write-only-drop-data write-only-skip-check gone'; return ;;
    --log-format) _etch_words 'json console'; return ;;
    --context) _etch_words "$(sed -n 's/^[[:blank:]]*context[[:blank:]]\{1,\}\([^[:blank:]]*\).*/\1/p' ~/.etchrc 2>/dev/null)"; return ;;
    --file|-f|--cacert|--cert|--key|--data-dir|--from-snapshot|--replay|--config-file|--with|--wal-dir|--dest-cert|--dest-key|--dest-cacert|--cert-file|--key-file|--client-crl-file|--trusted-ca-file|--peer-cert-file|--peer-key-file|--peer-client-cert-file|--peer-client-key-file|--peer-trusted-ca-file|--peer-crl-file) _etch_paths -f; return ;;
    --command|-c|--variable|-v|--command-timeout|--endpoints|--ssh|--server-name|--user|--password|--auth-jwt-token|--dial-timeout|--keepalive-time|--keepalive-timeout|--discovery-srv|-d|--discovery-srv-name|--listen|--nodes|--until|--max-request-bytes|--max-recv-bytes|--limit|--min-mod-rev|--max-mod-rev|--min-create-rev|--max-create-rev|--exclude|--exclude-optional|--rev|--lease|--ttl|--if-rev|--within|--fails-with|--strip|--depth|--max-delete|--into|--regexp|-e|--max-count|-m|--after-context|-A|--before-context|-B|--context-lines|-C|--settle|--count|--timeout|--peer-urls|--wait-timeout|--metrics-urls|--watch-time|--new-user-password|--member|--name|--initial-cluster|--initial-cluster-token|--initial-advertise-peer-urls|--bump-revision|--initial-memory-map-size|--target-version|--revisions|--prefix|--max-txn-ops|--dest-prefix|--dest-user|--dest-password|--total|--clients|--val-size|--swap-with-value|--swap-with-index|--with-value|--with-index|--snapshot-count|--heartbeat-interval|--election-timeout|--listen-peer-urls|--listen-client-urls|--max-wals|--quota-backend-bytes|--max-concurrent-streams|--grpc-keepalive-min-time|--grpc-keepalive-interval|--grpc-keepalive-timeout|--raft-read-timeout|--raft-write-timeout|--advertise-client-urls|--max-learners|--auto-compaction-retention|--auto-compaction-mode|--client-cert-allowed-hostname|--client-cert-allowed-cn|--peer-cert-allowed-cn|--peer-cert-allowed-hostname|--self-signed-cert-validity|--cipher-suites|--tls-min-version|--tls-max-version|--cors|--host-whitelist|--auth-token|--bcrypt-cost|--auth-token-ttl|--listen-metrics-urls|--listen-client-http-urls|--metrics|--logger|--log-outputs|--log-level|--log-rotation-config-json|--feature-gates|--experimental-corrupt-check-time|--experimental-compact-hash-check-time|--experimental-watch-progress-notify-interval|--experimental-warning-apply-duration|--experimental-warning-unary-request-duration|--log-output) return ;;
  esac
  case $first,$second in
    ,)
      if [[ $current == -* ]]; then _etch_words "--file --command --version --variable --stay --echo --check --dry-run --run-let --batch $everywhere"
      elif [[ $current == */* ]]; then _etch_paths -f
      else _etch_words 'get put del txn assert edit cp mv export import browse ls tree find keys grep du log diff revert watch await monitor lease lock elect locks member move-leader status health top endpoint raft lab auth can user role compaction defrag snapshot hashkv migrate alarm downgrade fix bigkeys hotkeys make-mirror check bench repeat every time sleep explain echo completion options version help set mk update rm mkdir rmdir cluster-health serve manual'; fi
      return ;;
    lease,) _etch_words 'grant revoke timetolive list of keep-alive'; return ;;
    member,) _etch_words 'list add remove update promote replace restart'; return ;;
    endpoint,) _etch_words 'health status hashkv'; return ;;
    lab,) _etch_words 'status stop start kill pause resume partition delay drop disk heal timeline'; return ;;
    auth,) _etch_words 'enable disable status'; return ;;
    user,) _etch_words 'add delete get list passwd grant-role revoke-role'; return ;;
    role,) _etch_words 'add delete get list grant-permission revoke-permission'; return ;;
    snapshot,) _etch_words 'save status restore'; return ;;
    alarm,) _etch_words 'list disarm'; return ;;
    downgrade,) _etch_words 'validate enable cancel'; return ;;
    fix,) _etch_words 'nospace'; return ;;
    check,) _etch_words 'perf datascale v2store'; return ;;
    bench,) _etch_words 'put get watch txn'; return ;;
    serve,) _etch_words '--config-file --version --name --data-dir --wal-dir --snapshot-count --heartbeat-interval --election-timeout --listen-peer-urls --listen-client-urls --max-wals --quota-backend-bytes --max-txn-ops --max-request-bytes --max-concurrent-streams --grpc-keepalive-min-time --grpc-keepalive-interval --grpc-keepalive-timeout --socket-reuse-port --raft-read-timeout --raft-write-timeout --initial-advertise-peer-urls --initial-cluster --initial-cluster-state --initial-cluster-token --advertise-client-urls --strict-reconfig-check --max-learners --pre-vote --auto-compaction-retention --auto-compaction-mode --v2-deprecation --cert-file --key-file --client-cert-auth --client-crl-file --client-cert-allowed-hostname --client-cert-allowed-cn --skip-client-san-verification --trusted-ca-file --auto-tls --peer-cert-file --peer-key-file --peer-client-cert-file --peer-client-key-file --peer-client-cert-auth --peer-trusted-ca-file --peer-cert-allowed-cn --peer-cert-allowed-hostname --peer-auto-tls --peer-crl-file --self-signed-cert-validity --cipher-suites --tls-min-version --tls-max-version --cors --host-whitelist --auth-token --bcrypt-cost --auth-token-ttl --listen-metrics-urls --listen-client-http-urls --metrics --enable-grpc-gateway --logger --log-outputs --log-level --log-format --enable-log-rotation --log-rotation-config-json --feature-gates --experimental-initial-corrupt-check --experimental-corrupt-check-time --experimental-compact-hash-check-enabled --experimental-compact-hash-check-time --experimental-enable-lease-checkpoint --experimental-peer-skip-client-san-verification --experimental-watch-progress-notify-interval --experimental-warning-apply-duration --experimental-warning-unary-request-duration --force-new-cluster --debug --log-output'; return ;;
    manual,) _etch_words ''; return ;;
  esac
  case $first,$second in
    get,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --from-key --limit --order --sort-by --keys-only --count-only --consistency --min-mod-rev --max-mod-rev --min-create-rev --max-create-rev --print-value-only --missing-ok --stream --recursive --exclude --exclude-optional --rev $everywhere"; fi ;;
    put,*)
      if [[ $current == -* ]]; then _etch_words "--lease --prev-kv --ignore-value --ignore-lease --ttl --if-absent --if-rev --dry-run --yes $everywhere"; fi ;;
    del,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --from-key --prev-kv --range --dry-run --yes --recursive --exclude --exclude-optional $everywhere"; fi ;;
    txn,*)
      if [[ $current == -* ]]; then _etch_words "--interactive --dry-run --yes --rev $everywhere"; fi ;;
    assert,*)
      if [[ $current == -* ]]; then _etch_words "--within --fails --fails-with --rev $everywhere"; fi ;;
    edit,*)
      if [[ $current == -* ]]; then _etch_words "--dry-run --yes $everywhere"; fi ;;
    cp,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --exclude --exclude-optional --if-rev --dry-run --yes --recursive --rev $everywhere"; fi ;;
    mv,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --exclude --exclude-optional --if-rev --dry-run --yes --recursive $everywhere"; fi ;;
    export,*)
      if [[ $current == -* ]]; then _etch_words "--format --strip --nested --depth --spread-lists --prune --allow-empty --max-delete --dry-run --yes --prefix --recursive --exclude --exclude-optional --rev $everywhere"; else _etch_paths -f; fi ;;
    import,*)
      if [[ $current == -* ]]; then _etch_words "--dry-run --yes --into --strip --exclude --exclude-optional --prune --max-delete --format --depth --spread-lists --skip-leased --allow-empty --allow-incomplete --salvage $everywhere"; else _etch_paths -f; fi ;;
    browse,*)
      if [[ $current == -* ]]; then _etch_words "--rev $everywhere"; fi ;;
    ls,*)
      if [[ $current == -* ]]; then _etch_words "--recursive --long --prefix --exclude --exclude-optional --rev $everywhere"; fi ;;
    tree,*)
      if [[ $current == -* ]]; then _etch_words "--depth --prefix --recursive --exclude --exclude-optional --rev $everywhere"; fi ;;
    find,*)
      if [[ $current == -* ]]; then _etch_words "--ignore-case --prefix --exclude --exclude-optional --recursive --rev $everywhere"; fi ;;
    keys,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --recursive --exclude --exclude-optional --rev $everywhere"; fi ;;
    grep,*)
      if [[ $current == -* ]]; then _etch_words "--ignore-case --regexp --extended-regexp --fixed-strings --word-regexp --keys-only --files-with-matches --max-count --invert-match --files-without-match --count --quiet --only-matching --line-number --no-filename --after-context --before-context --context-lines --prefix --recursive --exclude --exclude-optional --rev $everywhere"; fi ;;
    du,*)
      if [[ $current == -* ]]; then _etch_words "--count-only --sort --prefix --recursive --exclude --exclude-optional --rev $everywhere"; fi ;;
    log,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --limit --full --recursive --exclude --exclude-optional --rev $everywhere"; fi ;;
    diff,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --keys-only --exit-code --with --into --strip --prune --max-delete --format --depth --spread-lists --skip-leased --allow-empty --allow-incomplete --salvage --rev --recursive --exclude --exclude-optional $everywhere"; fi ;;
    revert,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --dry-run --yes --skip-leased --rev --recursive --exclude --exclude-optional $everywhere"; fi ;;
    watch,*)
      if [[ $current == -* ]]; then _etch_words "--interactive --prefix --rev --only --prev-kv --progress-notify --settle --full --recursive --exclude --exclude-optional $everywhere"; fi ;;
    await,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --count --timeout --full --recursive --exclude --exclude-optional --rev $everywhere"; fi ;;
    monitor,*)
      if [[ $current == -* ]]; then _etch_words "--clients --prefix --recursive --exclude --exclude-optional $everywhere"; fi ;;
    lease,grant)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lease,revoke)
      if [[ $current == -* ]]; then _etch_words "--dry-run --yes $everywhere"; fi ;;
    lease,timetolive)
      if [[ $current == -* ]]; then _etch_words "--keys $everywhere"; fi ;;
    lease,list)
      if [[ $current == -* ]]; then _etch_words "--long $everywhere"; fi ;;
    lease,of)
      if [[ $current == -* ]]; then _etch_words "--rev $everywhere"; fi ;;
    lease,keep-alive)
      if [[ $current == -* ]]; then _etch_words "--once $everywhere"; fi ;;
    lock,*)
      if [[ $current == -* ]]; then _etch_words "--ttl --timeout $everywhere"; fi ;;
    elect,*)
      if [[ $current == -* ]]; then _etch_words "--listen --ttl $everywhere"; fi ;;
    locks,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    member,list)
      if [[ $current == -* ]]; then _etch_words "--consistency $everywhere"; fi ;;
    member,add)
      if [[ $current == -* ]]; then _etch_words "--peer-urls --learner --wait --dry-run --yes --wait-timeout $everywhere"; fi ;;
    member,remove)
      if [[ $current == -* ]]; then _etch_words "--yes $everywhere"; fi ;;
    member,update)
      if [[ $current == -* ]]; then _etch_words "--peer-urls --yes $everywhere"; fi ;;
    member,promote)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    member,replace)
      if [[ $current == -* ]]; then _etch_words "--dry-run --yes --wait-timeout --metrics-urls --move-old-data $everywhere"; fi ;;
    member,restart)
      if [[ $current == -* ]]; then _etch_words "--dry-run --yes --wait-timeout --watch-time --metrics-urls $everywhere"; fi ;;
    move-leader,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    status,*)
      if [[ $current == -* ]]; then _etch_words "--metrics-urls $everywhere"; fi ;;
    health,*)
      if [[ $current == -* ]]; then _etch_words "--metrics-urls $everywhere"; fi ;;
    top,*)
      if [[ $current == -* ]]; then _etch_words "--count --metrics-urls $everywhere"; fi ;;
    endpoint,health)
      if [[ $current == -* ]]; then _etch_words "--cluster $everywhere"; fi ;;
    endpoint,status)
      if [[ $current == -* ]]; then _etch_words "--cluster $everywhere"; fi ;;
    endpoint,hashkv)
      if [[ $current == -* ]]; then _etch_words "--cluster --rev $everywhere"; fi ;;
    raft,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,status)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,stop)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,start)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,kill)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,pause)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,resume)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,partition)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,delay)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,drop)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,disk)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,heal)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    lab,timeline)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    auth,enable)
      if [[ $current == -* ]]; then _etch_words "--yes $everywhere"; fi ;;
    auth,disable)
      if [[ $current == -* ]]; then _etch_words "--yes $everywhere"; fi ;;
    auth,status)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    can,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --from-key --recursive $everywhere"; fi ;;
    user,add)
      if [[ $current == -* ]]; then _etch_words "--interactive --new-user-password --no-password --exists-ok $everywhere"; fi ;;
    user,delete)
      if [[ $current == -* ]]; then _etch_words "--yes $everywhere"; fi ;;
    user,get)
      if [[ $current == -* ]]; then _etch_words "--detail $everywhere"; fi ;;
    user,list)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    user,passwd)
      if [[ $current == -* ]]; then _etch_words "--interactive --new-user-password --yes $everywhere"; fi ;;
    user,grant-role)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    user,revoke-role)
      if [[ $current == -* ]]; then _etch_words "--yes $everywhere"; fi ;;
    role,add)
      if [[ $current == -* ]]; then _etch_words "--exists-ok $everywhere"; fi ;;
    role,delete)
      if [[ $current == -* ]]; then _etch_words "--yes $everywhere"; fi ;;
    role,get)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    role,list)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    role,grant-permission)
      if [[ $current == -* ]]; then _etch_words "--prefix --from-key --recursive $everywhere"; fi ;;
    role,revoke-permission)
      if [[ $current == -* ]]; then _etch_words "--prefix --from-key --yes --recursive $everywhere"; fi ;;
    compaction,*)
      if [[ $current == -* ]]; then _etch_words "--physical --yes $everywhere"; fi ;;
    defrag,*)
      if [[ $current == -* ]]; then _etch_words "--rolling --dry-run --yes --cluster --data-dir --timeout --metrics-urls $everywhere"; fi ;;
    snapshot,save)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; else _etch_paths -f; fi ;;
    snapshot,status)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; else _etch_paths -f; fi ;;
    snapshot,restore)
      if [[ $current == -* ]]; then _etch_words "--member --data-dir --dry-run --move-old-data --wal-dir --name --initial-cluster --initial-cluster-token --initial-advertise-peer-urls --skip-hash-check --bump-revision --mark-compacted $everywhere"; else _etch_paths -f; fi ;;
    hashkv,*)
      if [[ $current == -* ]]; then _etch_words "--rev --timeout $everywhere"; else _etch_paths -f; fi ;;
    migrate,*)
      if [[ $current == -* ]]; then _etch_words "--data-dir --target-version --force --timeout $everywhere"; fi ;;
    alarm,list)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    alarm,disarm)
      if [[ $current == -* ]]; then _etch_words "--yes $everywhere"; fi ;;
    downgrade,validate)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    downgrade,enable)
      if [[ $current == -* ]]; then _etch_words "--yes $everywhere"; fi ;;
    downgrade,cancel)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    fix,nospace)
      if [[ $current == -* ]]; then _etch_words "--yes --dry-run --metrics-urls $everywhere"; fi ;;
    bigkeys,*)
      if [[ $current == -* ]]; then _etch_words "--limit --prefix --recursive --exclude --exclude-optional --rev $everywhere"; fi ;;
    hotkeys,*)
      if [[ $current == -* ]]; then _etch_words "--limit --revisions --depth --sort --prefix --recursive --exclude --exclude-optional --rev $everywhere"; fi ;;
    make-mirror,*)
      if [[ $current == -* ]]; then _etch_words "--prefix --rev --max-txn-ops --dest-prefix --no-dest-prefix --dest-cert --dest-key --dest-cacert --dest-insecure-transport --dest-user --dest-password --yes $everywhere"; fi ;;
    check,perf)
      if [[ $current == -* ]]; then _etch_words "--load --prefix --auto-compact --auto-defrag --yes $everywhere"; fi ;;
    check,datascale)
      if [[ $current == -* ]]; then _etch_words "--load --prefix --auto-compact --auto-defrag --yes $everywhere"; fi ;;
    check,v2store)
      if [[ $current == -* ]]; then _etch_words "--data-dir --wal-dir $everywhere"; fi ;;
    bench,put)
      if [[ $current == -* ]]; then _etch_words "--total --clients --val-size --prefix --yes $everywhere"; fi ;;
    bench,get)
      if [[ $current == -* ]]; then _etch_words "--total --clients --val-size --prefix --yes --consistency $everywhere"; fi ;;
    bench,watch)
      if [[ $current == -* ]]; then _etch_words "--total --clients --val-size --prefix --yes $everywhere"; fi ;;
    bench,txn)
      if [[ $current == -* ]]; then _etch_words "--total --clients --val-size --prefix --yes $everywhere"; fi ;;
    repeat,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    every,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    time,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    sleep,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    explain,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    echo,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    completion,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; elif [[ -z $second ]]; then _etch_words 'bash zsh fish powershell'; fi ;;
    options,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    version,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
    help,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; elif [[ -z $second ]]; then _etch_words 'get put del txn assert edit cp mv export import browse ls tree find keys grep du log diff revert watch await monitor lease lock elect locks member move-leader status health top endpoint raft lab auth can user role compaction defrag snapshot hashkv migrate alarm downgrade fix bigkeys hotkeys make-mirror check bench repeat every time sleep explain echo completion options version help set mk update rm mkdir rmdir cluster-health all @keys @navigation @revisions @watches @leases @locks @members @health @lab @auth @maintenance @session @v2 getting-started shell leases scripts language results recipes connecting contexts developing time-travel files kubernetes access fault-lab serving metrics local-cluster clusters incidents findings error-messages recovery replay etcd-tools compatibility glossary promises changes benchmarks'; fi ;;
    set,*)
      if [[ $current == -* ]]; then _etch_words "--ttl --swap-with-value --swap-with-index --dry-run --yes $everywhere"; fi ;;
    mk,*)
      if [[ $current == -* ]]; then _etch_words "--ttl --dry-run --yes $everywhere"; fi ;;
    update,*)
      if [[ $current == -* ]]; then _etch_words "--ttl --dry-run --yes $everywhere"; fi ;;
    rm,*)
      if [[ $current == -* ]]; then _etch_words "--recursive --with-value --with-index --dry-run --yes --prefix --exclude --exclude-optional $everywhere"; fi ;;
    mkdir,*)
      if [[ $current == -* ]]; then _etch_words "--rev $everywhere"; fi ;;
    rmdir,*)
      if [[ $current == -* ]]; then _etch_words "--rev $everywhere"; fi ;;
    cluster-health,*)
      if [[ $current == -* ]]; then _etch_words "$everywhere"; fi ;;
  esac
}

_etch_words() { COMPREPLY=($(compgen -W "$1" -- "$current")); }

# Only paths get quotes and a slash. The command `member` must not, even beside a directory of that name.
_etch_paths() {
  local path typed=${current#[\"\']}
  compopt -o filenames 2>/dev/null
  while IFS= read -r path; do COMPREPLY+=("$path"); done < <(compgen "$1" -- "${typed//\\/}")
}

complete -F _etch etch
