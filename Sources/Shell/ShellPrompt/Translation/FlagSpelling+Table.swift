extension FlagSpelling {
  /// The first match is used, so the flags of particular commands come first.
  ///
  /// `rm -f` is not translated to --yes, because people type it out of habit and should still be asked to confirm.
  static let all: [Self] = [
    Self("-o=wide -s", of: "ls", .flags("-l")),
    Self("-a -A -1 -F -G -C -h -p --all --sort --keys-only --quorum", of: "ls", .ignored),
    // `Translation` turns these into the order of the listing.
    Self("-t -S", of: "ls", .ignored),
    Self("-a -C -F -f -h", of: "tree", .ignored),
    Self("--level= --max-depth=", of: "tree", .flags("-L")),
    Self("-s -h -k -m -b -d=0 -d=1 --max-depth=0 --max-depth=1 --summarize --human-readable", of: "du", .ignored),
    Self("-name= -iname= -path= --name=", of: "find", .firstArgument),
    Self("-type=f -print", of: "find", .ignored),
    Self("-n -H -E -I -a -s --line-number", of: "grep", .ignored),
    Self("-e= --regexp=", of: "grep", .firstArgument),
    Self("--files-with-matches", of: "grep", .flags("-l")),
    Self("-o=wide", of: "get", .flags("-w table")),
    Self("-o=name -k --keys --key-only", of: "get", .flags("--keys-only")),
    Self("-v --value --values --value-only --values-only --raw", of: "get", .flags("--print-value-only")),
    Self("--count", of: "get", .flags("--count-only -w fields")),
    Self("--detailed --verbose -o=extended", of: "get", .flags("-w fields")),
    Self("-q --quorum --sort --pretty", of: "get", .ignored),
    Self("-a -A --all", of: "get", .flags("--prefix")),
    Self("-p", of: "get watch", .flags("--prefix")),
    Self("-n= --max-count= --tail= --top=", of: "get log bigkeys hotkeys", .flags("--limit")),
    Self("-p --patch --oneline --graph --stat --all", of: "log", .ignored),
    Self("-u", of: "diff", .ignored),
    Self("-q --name-only --stat", of: "diff", .flags("--keys-only")),
    Self("-f --follow --forever", of: "watch", .ignored),
    Self("-n -i --no-clobber --interactive", of: "cp mv", .flags("--if-rev 0")),
    Self("-f -i -v --force", of: "rm del cp mv", .ignored),
    Self("-a", of: "cp", .flags("-r")),
    Self("--expire= --ex=", of: "put set", .flags("--ttl")),
    Self("-p --parents", of: "mkdir", .ignored),
    Self("-a -h -l -s -v --all --short --verbose --cluster --client", of: "status version watches", .ignored),
    Self("-v --verbose --cluster", of: "health", .ignored),
    Self(
      "-o=wide --output=wide -w=wide -o=extended --no-pager --color --color=auto --color=always --no-headers", .ignored),
    Self("-o= --output= --format=", .flags("-w")),
    Self("--json", .flags("-w json")),
    Self("--yaml", .flags("-w yaml")),
    Self("--table", .flags("-w table")),
    Self("-R --recurse", .flags("-r")),
    Self("--revision= --at= --since=", .flags("--rev")),
    Self("--dry-run=client --dry-run=server", .flags("--dry-run")),
  ]
}
