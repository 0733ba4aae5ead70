extension FlagSpelling {
  /// The first match is used, so the flags of particular commands come first.
  static let all = withoutEquivalent + withEquivalent

  private static let withEquivalent: [Self] = [
    Self("-o=wide -s", of: "ls", .flags("-l")),
    Self("--sort=size", of: "ls", .flags("--order largest")),
    Self("--sort=time", of: "ls", .flags("--order newest")),
    Self("--sort=name", of: "ls", .flags("--order name")),
    Self("-a -A -1 -F -G -C -h -p --all --sort --keys-only --quorum", of: "ls", .ignored),
    Self("-a -C -F -f -h", of: "tree", .ignored),
    Self("--level= --max-depth=", of: "tree", .flags("-L")),
    Self("-s -h -k -m -b -d=0 -d=1 --max-depth=0 --max-depth=1 --summarize --human-readable", of: "du", .ignored),
    Self(
      "-d --depth", of: "du",
      .advice("du shows one level; for more, use a pattern at the prompt, as in `du /registry/*/*`")),
    Self("-name= --name=", of: "find", .firstArgument()),
    Self("-iname=", of: "find", .firstArgument(adding: "-i")),
    Self("-type=f -print", of: "find", .ignored),
    Self("-H -I -a -s", of: "grep", .ignored),
    Self("-w", of: "grep", .flags("--word-regexp")),
    Self("-h", of: "grep", .flags("--no-filename")),
    Self("-o=wide", of: "get", .flags("-w table")),
    Self("-o=name -k --keys --key-only", of: "get", .flags("--keys-only")),
    Self("-v --value --values --value-only --values-only --raw", of: "get", .flags("--print-value-only")),
    Self("--count", of: "get", .flags("--count-only -w fields")),
    Self("--detailed --verbose -o=extended", of: "get", .flags("-w fields")),
    Self("-q --quorum --sort --pretty", of: "get", .ignored),
    Self("-a -A --all", of: "get", .flags("--prefix")),
    Self("-p", of: "get, watch", .flags("--prefix")),
    Self("-n= --max-count= --tail= --top=", of: "get, log, bigkeys, hotkeys", .flags("--limit")),
    Self("-p --patch --oneline --graph --stat --all", of: "log", .ignored),
    Self("-u", of: "diff", .ignored),
    Self("-q --name-only --stat", of: "diff", .flags("--keys-only")),
    Self("-f --follow --forever", of: "watch", .ignored),
    Self("-n -i --no-clobber --interactive", of: "cp, mv", .flags("--if-rev 0")),
    // `rm -f` is not translated to --yes, because people type it out of habit and should still be asked to confirm.
    Self("-f -i -v --force", of: "rm, del, cp, mv", .ignored),
    Self("-a", of: "cp", .flags("-r")),
    Self("--expire= --ex=", of: "put, set", .flags("--ttl")),
    Self("-p --parents", of: "mkdir", .ignored),
    Self("-a -l -s -v --all --short --verbose --cluster --client", of: "status, version, watches", .ignored),
    Self("-v --verbose --cluster", of: "health", .ignored),
    Self(
      "-o=wide --output=wide -w=wide -o=extended --no-pager --color --color=auto --color=always --no-headers", .ignored),
    Self("-o= --output= --format=", .flags("-w")),
    Self("--json", .flags("-w json")),
    Self("--yaml", .flags("-w yaml")),
    Self("--table", .flags("-w table")),
    Self("-R --recurse", .flags("-r")),
    // --rev is a starting point in some commands, and the time of the read in the others.
    Self("--since=", of: "log, diff, watch, await", .flags("--rev")),
    Self("--at=", of: "get, ls, tree, find, keys, grep, du, browse, export, cp, bigkeys, hotkeys", .flags("--rev")),
    Self("--revision=", .flags("--rev")),
    Self("--dry-run=client --dry-run=server", .flags("--dry-run")),
    Self("-f --file", of: "import", .advice("omit the flag, as in `import FILE`")),
    Self("-f --force", .resembles("--yes")),
    Self("-n", .resembles("--limit")),
    Self("-p", .resembles("--prefix")),
  ]

  private static let withoutEquivalent: [Self] = [
    Self("-x", of: "grep", .advice("to match whole lines, put ^ before the pattern and $ after it")),
    Self(
      "--include", of: "grep, get, ls, tree, find, keys, du, diff, export, del, rm",
      .advice("at the prompt, select the keys with a pattern, such as /app/*.json or /app/*/*.json")),
    Self(
      "--watch --follow", of: "health, status, cluster-health, endpoint health, endpoint status, member list",
      .advice("use `top`, or put `every 2s` before the command")),
    Self("-size", of: "find", .advice("use `bigkeys PREFIX` to see the largest keys")),
    Self("-mmin -mtime", of: "find", .advice("at the prompt, use `diff --prefix PREFIX 5m` to see recent changes")),
    Self(
      "-delete", of: "find",
      .advice("use `rm` with a pattern, as in `rm /tmp/**/lock*`; it asks before it deletes")),
    Self("-exec", of: "find", .advice("pass a pattern to the command, as in `get /app/*/port` or `rm /tmp/lock*`")),
    Self("-path", of: "find", .advice("use `keys PATTERN`, in which * also matches slashes")),
    Self("-d", of: "tree", .advice("use `du DIRECTORY` to see directories, or limit the depth with `tree -L DEPTH`")),
    Self("-a -ah", of: "du", .advice("use `bigkeys PREFIX` to see the largest keys")),
    Self("--since", of: "hotkeys", .advice("use `--revisions N` to count the changes in the last N revisions")),
    Self("--list -l --show", of: "undo", .advice("use `undo --dry-run` to preview the next undo, or `history`")),
    Self(
      "--keep --retain --retention --rotate", of: "snapshot save",
      .advice("to keep only recent backups, see the backup script in `help recipes`")),
    Self(
      "--rev --revision --to-revision --at --until --replay", of: "snapshot restore",
      .advice(
        """
        to restore to a revision, first save a snapshot of it with `etch --from-snapshot FILE --replay DATA-DIR --until \
        REVISION snapshot save NEW-FILE`; see `help replay`
        """)),
    Self(
      "--port --host -p", of: program,
      .advice("use `--listen PORT` to accept clients, or `--endpoints HOST:PORT` to connect to a cluster")),
    Self(
      "--seed --init --script --fixture", of: program,
      .advice("use `-f FILE` for a script, or `-c 'import FILE'` for a data file")),
    Self("--snapshot --restore", of: program, .resembles("--from-snapshot")),
    Self("--embedded --memory --in-memory", of: program, .advice("use `--nodes 1` for an in-memory node")),
    Self("--continue-on-error --ignore-errors -k", of: program, .resembles("--keep-going")),
    Self(
      "--wait --retry --retries --wait-ready", of: "\(program), health, status, endpoint health, cluster-health",
      .advice("to wait until etcd is ready, use `etch --dial-timeout 30s endpoint health`")),
    Self(
      "-J --jump --proxy-jump --bastion", of: program,
      .advice("for --ssh through a jump host, set ProxyJump in ~/.ssh/config")),
    Self(
      "--verbose --trace --monitor -x", of: program,
      .advice("use --echo to print each script line, or `-c 'monitor &'` to print each client request")),
  ]
}
