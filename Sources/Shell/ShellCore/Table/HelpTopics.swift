/// Words that people look for, with the commands that do it, for `help WORD` and for an unknown command. `help` also finds the
/// words in the names, summaries and explanations of commands and in the headings of the manual.
package enum HelpTopics {
  package typealias Topic = (words: String, commands: [String])

  /// The commands for a word from the table.
  package static func commands(for word: String) -> [String] {
    // The word may be megabytes of a file that is no script.
    let letters = word.prefix(100).lowercased().filter(\.isLetter)
    return all.first { $0.words.split(separator: " ").contains { $0 == letters } }?.commands ?? []
  }

  /// If a question has words from several topics, the answers come in this order.
  package static let all: [Topic] = [
    ("delete remove drop erase", ["del"]),
    ("backup dump save archive", ["snapshot save", "export"]),
    ("restore recover rollback", ["revert", "undo", "snapshot restore", "import"]),
    ("undelete lost mistake oops", ["undo", "log", "revert"]),
    ("history past version versions previous change changed audit", ["log", "diff", "at", "browse"]),
    ("time date clock yesterday ago", ["at", "log"]),
    ("health healthy alive ping info wrong broken degraded", ["status", "health", "endpoint health"]),
    ("corrupt inconsistent diagnose doctor incident outage leak", ["health", "status"]),
    ("members nodes", ["member list", "status"]),
    ("leader quorum election", ["status", "move-leader", "elect"]),
    ("node server host replica peer", ["status", "member list", "member add"]),
    ("upgrade rolling reboot rollout", ["member restart", "defrag"]),
    ("count dbsize number many", ["du", "get", "browse"]),
    ("size large big biggest space usage", ["du", "bigkeys", "status"]),
    ("disk full quota nospace", ["fix nospace", "compaction", "defrag", "bigkeys"]),
    ("load metrics traffic busy monitor dashboard graph", ["top", "status", "hotkeys"]),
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
    ("subscribe follow tail event stream listen notify", ["watch", "browse", "await"]),
    ("refresh loop interval again", ["every", "repeat"]),
    ("leases", ["lease list"]),
    ("transaction atomic cas compare condition", ["txn", "put"]),
    ("expect verify ensure", ["assert"]),
    ("mutex", ["lock", "locks"]),
    ("switch profile environment", ["use", "context", "connect"]),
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
}
