import EtcdAPI
import Keyspace
import Platform
import ShellCore
import ShellLanguage

extension Command {
  package static let get = Command(
    "get", group: .keys, summary: "Reads a key, or a range of keys", no: .marked(if: GetFlags.requiresKey),
    parameters: [
      Parameter("key", .key, .reads).triedAsTyped.checkedAfterMiss, Parameter("range_end", .key, optional: true),
    ],
    flags: GetFlags.all,
    details: """
      Prints each key on one line and its value on the next. Use --prefix to read all keys that begin with a prefix.
      With range_end, reads every key from the first argument up to, but not including, range_end.

      When you pipe or redirect a single key inside etch, as in `get /app | jq .port` or `get /app > app.json`, only
      the value is written, with a newline only for `while read` and `wc -l`. With -w yaml, a Kubernetes object is
      printed as kubectl prints it.

      A Kubernetes object that you pipe to jq is converted to JSON. At the prompt, text tools get it as YAML.

      If the key does not exist, get fails with error 100 and exit status 4. It does not fail with --missing-ok, for a
      range, or with -w fields, json, protobuf, ndjson or table.
      """,
    examples: ["get /app/port --missing-ok", "get --prefix /app/ --sort-by MODIFY --order DESCEND --limit 10"],
    effects: .readsKeys,
    arityMessage: "get command needs one argument as key and an optional argument as range_end",
    listsItems: { $0[GetFlags.keysOnly] }, options: GetOptions.self
  ) { options, invocation in
    var request = options.request(for: invocation)
    var printer = try GetPrinter(for: request, options, invocation)
    // Read the values anyway for a table. It shows their sizes, and the leases, which `keysOnly` omits in etcd 3.7.
    if printer.form == .table { request.keysOnly = false }

    // If the read fails midway, print the YAML that is still buffered, except after Ctrl-C.
    defer { if !Task.isCancelled { printer.flushYAML() } }
    let reader = RangeReader(invocation: invocation, isStreamed: options.isStreamed)
    let response = try await reader.read(request) { page in try await printer.add(page: page) }

    if response.count == 0 {
      if !options.allowsMissingKey {
        // At the prompt, this throws to rerun the command if the key was only missing a slash.
        try await invocation.retryAfterMiss()
        try await invocation.failIfKeyIsRequired(by: request, at: response.header.revision)
      }
      try await invocation.refuseIfMissedKeys()
      if printer.form != .count { await invocation.hintAtEmptyRange(of: request, options.scope) }
    }
    try await printer.finish(with: response)
    if options.scope == .range, printer.form == .response { try await invocation.informOfExcludedEnd(of: request) }
  }
}

extension Invocation {
  /// Throws if an empty result is an error: for a pattern, and for a single key in a format that would print nothing.
  fileprivate func failIfKeyIsRequired(by request: RangeRequest, at revision: Int64) async throws {
    if isPattern(at: 0) { throw noMatch(for: words[0]) }
    let printsNothing = !request.countOnly && (format == .simple || format == .yaml || context.wantsAnswer)
    // An `etcdctl …` line in a script or in `$(…)` succeeds, as etcdctl does.
    let isForPerson = isTypedAtPrompt && console.result == nil
    let failsOnMissingKey = conventions.failsOnMissingKey && (isForPerson || !context.isForEtcdctl)
    if request.rangeEnd.isEmpty, printsNothing, failsOnMissingKey {
      throw await explainingMiss(await missingKey(words[0].data, at: revision), at: revision)
    }
  }

  /// Tells a person at the prompt if the key was deleted recently, or if a local file has its name.
  private func explainingMiss(_ miss: ShellError, at revision: Int64) async -> ShellError {
    guard isTypedAtPrompt, viewpoint.revision == 0 else { return miss }
    var error = miss
    let key = words[0].data
    let path = String(decoding: key.trimmingPrefix(viewpoint.directory), as: UTF8.self)
    if typedPipeline != nil, access(path, R_OK) == 0, access(path + "/", F_OK) != 0 {  // A pasted `cat FILE | …`.
      error.remedy = "to store the local file of this name, use `put KEY < FILE`; to read it, use `!cat FILE`"
      error.commands = []
      return error
    }
    guard personReadsResults else { return miss }
    let deletion = await CommandTimeout.$current.withValue(.milliseconds(250)) {
      await RecentPast(of: etcd, before: revision).deletion(of: key)
    }
    guard let deletion else { return miss }
    error.cause = "the key was deleted in revision \(deletion)"
    error.remedy = nil
    error.commands = [suggestion("revert", keys: [key])]
    return error
  }

  /// Says what was searched, since an empty result prints nothing.
  fileprivate func hintAtEmptyRange(of request: RangeRequest, _ scope: KeyScope) async {
    guard !request.rangeEnd.isEmpty else { return }
    let first = quoted(words[0].bytes)
    switch scope {
    case .range: hint("no keys found from \(first) up to, but not including, \(quoted(words[1].bytes))")
    case .fromKey: hint("no keys found at or after \(first)")
    case .key, .prefix:
      hint("no keys found with the prefix \(first)")
      await hintAtKeysOutside(request.key)
    }
    await hintAtWildcard(in: request.key)
  }

  /// Points out that the range's end exists but isn't shown, in case `get a b` was meant to read two keys.
  fileprivate func informOfExcludedEnd(of request: RangeRequest) async throws {
    guard personReadsMessages else { return }
    let end = RangeRequest(KeyRange(key: request.rangeEnd), at: request.revision) { $0.countOnly = true }
    guard try await etcd.range(end).count > 0 else { return }
    let start: SuggestedCommand = request.revision == 0 ? "get" : "get --rev \(request.revision)"
    inform(
      "\(quoted(request.rangeEnd)) is not shown, because a range excludes its end; read that key separately",
      run: [suggestion(start, keys: [request.rangeEnd])])
  }
}
