/// Words that people search for but that help texts may not use, with the commands and manual pages that they mean.
package enum HelpTopics {
  package typealias Topic = (words: String, names: [String])

  /// The commands of the first topic in ``all`` that lists the word.
  package static func commands(for word: String) -> [String] {
    // Limit the length, because running a file that is not a script can produce a word of megabytes.
    let letters = word.prefix(100).lowercased().filter(\.isLetter)
    return all.first { topic in topic.words.split(separator: " ").contains { $0 == letters } }?.names ?? []
  }

  /// The topics for `help WORD` and for correcting an unknown command. Each lists its most useful command first.
  package static let all: [Topic] = [
    ("delete remove drop erase", ["del"]),
    ("backup dump save archive", ["snapshot save", "export"]),
    ("restore recover rollback", ["revert", "undo", "snapshot restore", "import"]),
    ("deleted", ["revert", "log", "undo"]),
    ("undelete lost mistake oops", ["undo", "log", "revert"]),
    ("history past version versions previous change changed yesterday audit", ["log", "diff", "at", "browse"]),
    ("time date clock ago", ["at", "log"]),
    ("health healthy alive ping info wrong broken degraded", ["status", "health", "endpoint health"]),
    ("corrupt inconsistent diagnose doctor incident outage leak", ["health", "status"]),
    ("members nodes", ["member list", "status"]),
    ("leader quorum election", ["status", "move-leader", "elect"]),
    ("node server host replica peer", ["status", "member list", "member add"]),
    ("upgrade rolling rolling-restart reboot rollout", ["member restart", "defrag"]),
    ("count dbsize number many", ["du", "get", "browse"]),
    ("size large big biggest space usage", ["du", "bigkeys", "status"]),
    ("disk full quota nospace", ["fix nospace", "compaction", "defrag", "bigkeys"]),
    ("load metrics traffic busy dashboard graph", ["top", "status", "hotkeys"]),
    ("slow latency speed performance benchmark", ["health", "check perf", "bench put", "top"]),
    ("search query where contains", ["grep", "find", "browse"]),
    ("list l dt dir show keys scan explore", ["ls", "browse", "tree", "get"]),
    ("read cat print select exists value", ["get", "browse"]),
    ("write insert store create incr upload csv env consul", ["put", "edit", "import"]),
    ("prune drift sync apply git gitops folder properties", ["import", "diff", "export"]),
    ("render template confd reload debounce settle", ["watch", "export"]),
    ("modify vim editor", ["edit", "put"]),
    ("rename move", ["mv"]),
    ("duplicate clone copy", ["cp", "export", "make-mirror"]),
    ("expire expiry expiration setex timeout ttl", ["put", "lease grant", "lease list"]),
    ("subscribe follow tail event stream notify", ["watch", "browse", "await"]),
    ("clients connections requests trace listen", ["monitor"]),
    ("refresh interval again", ["every", "repeat"]),
    ("loop foreach xargs iterate", ["each", "repeat", "every"]),
    ("leases", ["lease list"]),
    ("transaction atomic cas compare condition", ["txn", "put"]),
    ("expect verify ensure", ["assert"]),
    ("encryption encrypted secrets", ["du"]),
    ("certs certificates", ["health"]),
    ("mutex", ["lock", "locks"]),
    ("switch profile environment contexts config", ["use", "context", "connect"]),
    ("password credentials account", ["login", "user add", "user passwd"]),
    ("users roles", ["user list", "role list"]),
    ("permission grant acl rights allowed denied", ["role grant-permission", "user grant-role", "can"]),
    ("format json yaml output config configuration preferences", [":set", "get"]),
    ("variable assign result capture", ["let"]),
    ("shortcut macro", ["alias"]),
    ("shell bash command execute", ["!", "source"]),
    ("quit leave close bye q", ["exit"]),
    ("production protect safe readonly", ["context", ":set"]),
    ("man manual explanation", ["help"]),
    ("test sandbox demo chaos failure partition", ["lab status", "lab kill", "lab partition"]),
  ]

  /// More topics, which only `help WORD` uses. They may therefore name manual pages as well as commands.
  package static let searchOnly: [Topic] = [
    ("tutorial quickstart introduction beginner install installation", ["getting-started"]),
    ("repl interactive keyboard keybindings", ["shell"]),
    ("quoting escaping heredoc substitution", ["language"]),
    ("pipes redirection", ["scripts"]),
    ("cron automation ci ready readiness wait retry", ["scripts"]),
    ("troubleshooting debugging runbook problem failure corruption skew", ["incidents", "health", "status"]),
    ("access security secure ssl https x509 certificate", ["access", "serving"]),
    ("membership reconfiguration scaling resize multi", ["clusters", "member add", "member remove"]),
    ("bootstrap maintenance", ["clusters", "serving"]),
    ("quorum", ["recovery"]),
    ("disaster", ["recovery", "snapshot restore", "incidents"]),
    ("metrics prometheus grafana alerting observability monitoring", ["metrics", "health"]),
    ("systemd daemon tuning", ["serving"]),
    ("k8s kubectl apiserver", ["kubernetes"]),
    ("kubeadm tunnel bastion docker", ["connecting"]),
    ("guarantees durability", ["promises"]),
    ("changelog news", ["changes"]),
    ("etcdctl etcdutl", ["etcd-tools"]),
    ("config etchrc", ["contexts"]),
    ("terminology concepts definitions", ["glossary"]),
  ]
}
