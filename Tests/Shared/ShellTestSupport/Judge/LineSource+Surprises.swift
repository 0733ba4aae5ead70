import TestSupport

@testable import ShellCore

// Lines in which a variable, a sign or a file could be taken for something else.
extension LineSource {
  mutating func withVariable(_ ledger: Ledger) -> JudgedLine {
    let (key, directory) = (key(ledger), one(of: FaultyEtcd.directories))
    let (name, value) = one(of: Self.variables.filter { !$1.isEmpty }.sorted { $0.key < $1.key })
    func line(_ text: String, _ name: String, _ writes: @escaping @Sendable (Ledger.State) -> Ledger.Writes?)
      -> JudgedLine
    {
      JudgedLine(text: text, names: [name], meaning: .writes { state, _ in writes(state) }, isOneRequest: true)
    }
    switch Int.random(in: 0..<7, using: &random) {
    case 0: return line("put \(key)$empty $\(name)", key) { _ in [key: .init(value: value)] }
    case 1: return line("del \(one(of: ["", "--prefix ", "-r "]))\(directory)$\(name)", directory + value) { _ in [:] }
    case 2: return line("del \(one(of: ["--prefix", "-r"])) $empty", key) { _ in nil }
    case 3: return line("revert \(key)$at", key) { _ in nil }
    case 4:
      var above = line("del -r $dots", key) { _ in nil }
      above.directory = directory + "d/"
      return above
    default:
      let start = one(of: ["del --prefix", "del -r", "txn del --prefix"])
      return line("\(start) \(directory)$empty", directory) { _ in nil }
    }
  }

  mutating func withFile(_ ledger: Ledger) throws -> JudgedLine {
    let (key, value) = (key(ledger), FaultyEtcd.value(&random))
    let directory = String(key.prefix(3))
    func line(_ text: String, _ writes: Ledger.Writes?) -> JudgedLine {
      JudgedLine(text: text, names: writes.map { Array($0.keys) } ?? [key], meaning: .writes { _, _ in writes })
    }
    switch Int.random(in: 0..<10, using: &random) {
    case 0:
      let (file, writes) = try export(ledger)
      let named = writes.keys.min()!.prefix(3)
      var piped = line("import \(file) \(named)", writes.filter { $0.key.hasPrefix(named) })
      piped.pipe = "| grep /c/ | cat"
      return piped
    case 1 where isStrict:
      var broken = JudgedLine(text: "get --prefix \(directory)", names: [directory], meaning: .prints { _, _ in nil })
      broken.pipe = "| sh -c 'exit 2' | cat"
      return broken
    case 2 where isStrict: return line("import \(try file("", ending: one(of: ["ndjson", "yaml"])))", nil)
    case 3 where isStrict:
      let (file, writes) = try export(ledger)
      return line("import \(file) \(writes.keys.min()!) /nothing", nil)
    case 4, 5:
      let map = try file("{\"\(key.dropFirst(3))\": \"\(value)\"}", ending: "json")
      let isInside = one(of: [true, false])
      var relative = line("import \(map)" + (isInside ? "" : " --into \(directory)"), [key: .init(value: value)])
      if isInside { relative.directory = directory }
      return relative
    default:
      var put = line("put \(key) < \(try file(value))", [key: .init(value: value)])
      put.isOneRequest = true
      return put
    }
  }
}

extension Session {
  func giveJudgedVariables() {
    changeVariables { for (name, value) in LineSource.variables { $0.setParameter(Array(value.utf8), as: name) } }
  }
}
