import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import StoredValues

extension Command {
  private static let isStreamed = Flag.bool(
    "stream",
    """
    ask the server to stream the result (etcd 3.7); rarely needed, because most ranges are already read \
    in pages
    """
  )

  package static let get = Command(
    "get", group: .keys, summary: "Reads a key, or a range of keys",
    parameters: [Parameter("key", .key, .reads).triedAsTyped, Parameter("range_end", .key, optional: true)],
    flags: GetFlags.all + [isStreamed.flag],
    details: """
      Prints each key on one line and its value on the next. Use --prefix to read all keys that begin with a prefix.
      With range_end, reads every key from the first argument up to, but not including, range_end.

      When you pipe or redirect a single key inside etch, as in `get /app | jq .port` or `get /app > app.json`, only
      the value is written, with no newline added. With -w yaml, a Kubernetes object is printed as kubectl prints it.

      At the prompt, a Kubernetes object that you pipe to jq is converted to JSON, and to YAML for text tools.

      If the key does not exist, get fails with error 100 and exit status 4. It does not fail with --missing-ok, for a
      range, or with -w fields, json, protobuf, ndjson or table.
      """,
    examples: ["get /app/port --missing-ok", "get --prefix /app/ --sort-by MODIFY --order DESCEND --limit 10"],
    effects: .readsKeys,
    wordsMessage: "get command needs one argument as key and an optional argument as range_end"
  ) { try await readKeys($0) }

  private static func readKeys(_ invocation: Invocation) async throws {
    var request = try invocation.rangeRequest()
    // For a person, the number is the whole answer. etcdctl prints it in this format only.
    let isCounted = invocation.format == .simple && invocation.audience.hasPerson || invocation.printsFields
    let showsCount = request.countOnly && isCounted
    if request.countOnly, invocation.format != .fields, !showsCount {
      throw ShellError.badArguments(
        "--count-only is only for `--write-out=fields`", at: invocation.word(of: GetFlags.countOnly))
    }
    if invocation[GetFlags.valueOnly], invocation.format != .simple {
      throw ShellError.badArguments(
        "print-value-only is only for `--write-out=simple`", at: invocation.word(of: GetFlags.valueOnly))
    }
    let isTable = invocation.format == .table && invocation.session.conventions.extendsArguments
    // A table has sizes and leases. With `keysOnly`, no release sends the former, and etcd 3.7 not the latter.
    if isTable { request.keysOnly = false }

    var reader = RangeReader(invocation: invocation)
    let isOneKey = request.rangeEnd.isEmpty
    if invocation.session.settings.isPipelineStored, !isOneKey, invocation.format == .simple, !request.keysOnly,
      !invocation[GetFlags.valueOnly]
    {
      throw ShellError.badArguments(
        "the pipeline would get the names of the keys too, so nothing was written",
        remedy: "name one key, or add --print-value-only", at: invocation.words[0])
    }
    let (response, part) = try await reader.read(request, isStreamed: invocation[isStreamed])
    if response.count == 0, !invocation[GetFlags.missingOK] {
      try await invocation.retryAfterMiss()
      if invocation.isPattern(at: 0) { throw invocation.noMatch(for: invocation.words[0]) }
    }
    if showsCount {
      return invocation.report(["count": .count(response.count)]) { invocation.console.writeLine("\(response.count)") }
    }
    let isMissing = isOneKey && response.count == 0
    let isSilent = invocation[GetFlags.missingOK] || !invocation.session.failsOnMissingKey
    if isMissing, [.simple, .yaml].contains(invocation.format), !isSilent {
      throw await invocation.missingKey(Data(invocation.words[0].bytes), at: response.header.revision)
    }
    if response.count == 0, !request.rangeEnd.isEmpty {
      reader.noteEmptyRange()
      await invocation.hintAtWildcard(in: request.key)
    }
    if isTable {
      return try invocation.show(
        KeyRows(kvs: response.kvs, showsValues: !invocation[GetFlags.keysOnly]).records(for: invocation))
    }
    if reader.pipeObjects(response.kvs, isOneKey: isOneKey) { return }
    if isOneKey, invocation.format == .simple, let kv = response.kvs.first, let value = invocation.pipedValue(kv.value)
    {
      return invocation.console.writeLine(value)
    }
    // A program or a file gets the value alone, so that it can be read as JSON, or put back as it was.
    let isPlain = invocation.format == .simple && !invocation.isHex && !request.keysOnly
    if invocation.audience.isPipe, isPlain, isOneKey, !invocation[GetFlags.valueOnly] {
      guard let kv = response.kvs.first else { return }
      if invocation.audience.hasPerson, invocation.console.result == nil, KubernetesObject(kv.value)?.isJSON == false {
        invocation.console.writeErrorLine(
          "this Kubernetes object is stored in a binary format; add -w yaml to print it as kubectl does")
      }
      invocation.console.result?.take(kv)
      return invocation.console.write([UInt8](kv.value))
    }
    let isValueOnly = invocation[GetFlags.valueOnly] || invocation.format == .yaml && isOneKey
    try await invocation.show(.range(response, valueOnly: isValueOnly, keysOnly: request.keysOnly), part: part)
    if invocation.audience.hasPerson, invocation.words.count == 2 { try await reader.warnOfExcludedEnd(request) }
  }
}

/// The flags of `get`, which also has them in a transaction.
enum GetFlags {
  static let fromKey = Flag.scope(
    "from-key", "read this key and all keys that sort after it in byte order")
  static let limit = Flag.integer("limit", "read at most this many keys")
  static let order = Flag.choice("order", of: Order.self, "the direction in which to sort") { "bad sort order \($0)" }
  static let target = Flag.choice("sort-by", of: Target.self, "the field to sort by") { "bad sort target \($0)" }
  static let keysOnly = Flag.bool("keys-only", "print only the keys, without their values")
  static let countOnly = Flag.bool(
    "count-only", "print only the number of keys (in a script, requires -w fields, json or ndjson)")
  static let minModRevision = Flag.integer("min-mod-rev", "omit keys modified before this revision")
  static let maxModRevision = Flag.integer("max-mod-rev", "omit keys modified after this revision")
  static let minCreateRevision = Flag.integer("min-create-rev", "omit keys created before this revision")
  static let maxCreateRevision = Flag.integer("max-create-rev", "omit keys created after this revision")
  static let valueOnly = Flag.bool("print-value-only", "print only the values, without their keys (requires -w simple)")
  static let missingOK = Flag.bool("missing-ok", "do not treat a missing key as an error")

  static let all = Flag.list(
    Scope.prefix, fromKey, limit, order, target, keysOnly, countOnly, Consistency.flag, minModRevision,
    maxModRevision,
    minCreateRevision, maxCreateRevision, valueOnly, missingOK)

  enum Order: String, FlagChoice { case ascending = "ASCEND", descending = "DESCEND" }

  enum Target: String, FlagChoice {
    case created = "CREATE", key = "KEY", modified = "MODIFY", value = "VALUE", version = "VERSION"
  }
}

extension Invocation {
  /// The request of a `get`, on its own or in a transaction.
  func rangeRequest() throws -> RangeRequest {
    let range = try keyRange(isFromKey: self[GetFlags.fromKey])
    if self[GetFlags.keysOnly], self[GetFlags.countOnly] {
      throw ShellError.badArguments("`--keys-only` and `--count-only` cannot be set at the same time, choose one")
    }
    var request = RangeRequest()
    request.range = range
    request.revision = viewpoint.revision
    // etcdctl sends negative numbers, which etcd ignores.
    request.limit = !session.conventions.extendsArguments ? self[GetFlags.limit] : try count(GetFlags.limit)
    request.keysOnly = self[GetFlags.keysOnly]
    request.countOnly = self[GetFlags.countOnly]
    request.serializable = self[Consistency.flag] == .serializable
    (request.minModRevision, request.maxModRevision) = try bounds(GetFlags.minModRevision, GetFlags.maxModRevision)
    (request.minCreateRevision, request.maxCreateRevision) = try bounds(
      GetFlags.minCreateRevision, GetFlags.maxCreateRevision)
    request.sortTarget =
      switch self[GetFlags.target] {
      case .created: .create
      case .modified: .mod
      case .value: .value
      case .version: .version
      case .key, nil: .key
      }
    request.sortOrder =
      switch self[GetFlags.order] {
      // The server returns keys in ascending order anyway, and doesn't have to sort them then.
      case .ascending: request.sortTarget == .key ? .none : .ascend
      case .descending: .descend
      case nil: .none
      }
    return request
  }

  /// The lowest and the highest revision, of which 0 is no limit.
  private func bounds(
    _ lowest: TypedFlag<Int64>, _ highest: TypedFlag<Int64>
  ) throws(ShellError) -> (Int64, Int64) {
    let low = try count(lowest)
    let high = try count(highest)
    if high > 0, low > high {
      throw ShellError(
        "--\(lowest.flag.name) \(low) is above --\(highest.flag.name) \(high)",
        plainly: "--\(lowest.flag.name) \(low) is greater than --\(highest.flag.name) \(high)",
        remedy: "swap the two values, because no key can match both limits", status: ExitStatus.unsupported,
        at: word(of: lowest))
    }
    return (low, high)
  }
}

/// Reads the keys of a `get` outside a transaction.
private struct RangeReader {
  let invocation: Invocation
  /// Decided by the first keys, because the output can't change its form halfway.
  var pipesObjects: Bool?

  /// Prints the values for `-w json | jq .spec`. Returns false if the output is to be the response.
  mutating func pipeObjects(_ kvs: [KeyValue], isOneKey: Bool = false) -> Bool {
    if pipesObjects == nil { pipesObjects = invocation.pipeNamesFields(of: kvs, isOneKey: isOneKey) }
    guard pipesObjects == true else { return false }
    for kv in kvs { invocation.console.writeLine(invocation.pipedValue(kv.value) ?? kv.value) }
    return true
  }

  /// Reads a plain range in pages, so that no size meets the time limit. They are printed on the way, unless a table or
  /// a variable needs them all.
  ///
  /// - Parameter isStreamed: for any other read. A scan chooses a stream by itself.
  /// - Returns: the part of the response that is left to print.
  mutating func read(_ request: RangeRequest, isStreamed: Bool) async throws -> (RangeResponse, RangePart) {
    let plain = RangeRequest(request.range, at: request.revision) { $0.keysOnly = request.keysOnly }
    guard !request.rangeEnd.isEmpty, request == plain, invocation.session.conventions.readsInPages else {
      guard invocation.filter.isEmpty else { return (try await readFiltered(request), .whole) }
      return (try await isStreamed ? invocation.etcd.rangeInParts(request) : invocation.etcd.range(request), .whole)
    }
    let printsPages = invocation.format != .table && invocation.console.result == nil
    let range = request.range
    var scan = FilteredScan(
      range, invocation.filter, on: invocation.etcd, at: request.revision, keysOnly: request.keysOnly, firstLimit: 500)
    var response = RangeResponse()
    var isFirst = true
    while let page = try await scan.next(valueBytes: KeyScan.printedBytes) {
      response.header = scan.header ?? ResponseHeader()
      response.kvs += page
      guard printsPages else { continue }

      if invocation.format == .yaml, !request.keysOnly {
        let documents = try await ParallelMap.run(page) { kv, _ in YAMLForm.text(of: kv) }
        invocation.console.write { for document in documents { $0 += document } }
      } else if !pipeObjects(page) {
        try await invocation.show(
          .range(response, valueOnly: invocation[GetFlags.valueOnly], keysOnly: request.keysOnly),
          part: RangePart(isFirst: isFirst, isLast: false))
      }
      response.kvs = []
      isFirst = false
    }
    response.header = scan.header ?? ResponseHeader()
    response.count = Int64(scan.count)
    return (response, RangePart(isFirst: isFirst, isLast: true))
  }

  /// The server sorts and filters the names of the whole range. The limit can only be applied here.
  private func readFiltered(_ request: RangeRequest) async throws -> RangeResponse {
    var names = request
    names.limit = 0
    names.countOnly = false
    names.keysOnly = true
    var response = try await invocation.etcd.range(names)
    let selected = invocation.filter.keys(in: response.kvs)
    response.count = Int64(selected.count)
    let limit = request.limit > 0 ? Int(request.limit) : selected.count
    response.kvs = request.countOnly ? [] : Array(selected.prefix(limit))
    response.more = !request.countOnly && response.kvs.count < selected.count
    if request.keysOnly { return response }
    let revision = request.revision > 0 ? request.revision : response.header.revision
    let found = try await invocation.etcd.pairs(of: response.kvs.map(\.key), at: revision)
    response.kvs = response.kvs.compactMap { found[$0.key] }
    return response
  }

  /// Says what was searched, since an empty result prints nothing.
  func noteEmptyRange() {
    let keys = invocation.words.map { invocation.quoted($0.bytes) }
    let scope =
      if keys.count == 2 {
        "from \(keys[0]) up to, but not including, \(keys[1])"
      } else if invocation[GetFlags.fromKey] {
        "at or after \(keys[0])"
      } else {
        "with the prefix \(keys[0])"
      }
    invocation.hint("no keys found \(scope)")
  }

  /// Warns that two arguments are a range. A user who means two keys gets only the first, and may not notice.
  func warnOfExcludedEnd(_ request: RangeRequest) async throws {
    let end = try await invocation.etcd.range(
      .with {
        $0.key = request.rangeEnd
        $0.countOnly = true
        $0.revision = request.revision
      })
    guard end.count > 0 else { return }
    let start: SuggestedCommand = request.revision == 0 ? "get" : "get --rev \(request.revision)"
    invocation.inform(
      "\(invocation.quoted(request.rangeEnd)) is not shown, because a range excludes its end; read that key separately",
      run: [invocation.suggestion(start, keys: [request.rangeEnd])])
  }
}
