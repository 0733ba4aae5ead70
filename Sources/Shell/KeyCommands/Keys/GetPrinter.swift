import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellInput
import ShellLanguage
import ShellOutput
import StoredValues

/// Prints the result of a `get`.
struct GetPrinter {
  enum Form {
    /// The keys and values in the chosen format, as with etcdctl.
    case response
    case count
    case table
    /// One value without its key, so that a program can read it as JSON, or a file can be put back as it was.
    case bareValue
    /// Kubernetes objects as JSON, for `-w json | jq .spec`. It depends on the values, so the first page decides.
    case objects
  }

  private(set) var form: Form
  private let options: GetOptions
  private let invocation: Invocation
  private let isOneKey: Bool
  private let startKey: Data
  private var hasPrinted = false
  private var heldBack: [KeyValue] = []
  private var heldBackMeter: InputMeter?
  private var unprintedYAML: [[UInt8]] = []

  /// Chooses the form of the output. Throws if the flags don't suit the output format or the pipeline.
  init(for request: RangeRequest, _ options: GetOptions, _ invocation: Invocation) throws {
    self.options = options
    self.invocation = invocation
    isOneKey = request.rangeEnd.isEmpty
    startKey = request.key
    let isSimple = invocation.format == .simple
    let printsKeysAndValues = isSimple && options.content != .keys && !options.printsValueOnly
    // `put` would store the newline that --print-value-only adds to binary data.
    let feedsValueToPut = isSimple && options.printsValueOnly && invocation.context.feedsPut

    // etcdctl prints a count only with -w fields.
    let isForEtcdctl =
      invocation.audience == .etcdctl || (invocation.context.isForEtcdctl && !invocation.personReadsMessages)
    if options.content == .count, invocation.printsFields || (isSimple && !isForEtcdctl) {
      form = .count
    } else if invocation.format == .table, invocation.conventions.extendsArguments {
      form = .table
    } else if isOneKey, printsKeysAndValues || feedsValueToPut, invocation.audience.isPipe, !invocation.isHex {
      form = .bareValue
    } else {
      form = .response
    }

    if options.content == .count, form != .count, invocation.format != .fields {
      throw ShellError.badArguments(
        "--count-only is only for `--write-out=fields`", at: invocation.word(of: GetFlags.countOnly))
    }
    if options.printsValueOnly, !isSimple {
      throw ShellError.badArguments(
        "print-value-only is only for `--write-out=simple`", at: invocation.word(of: GetFlags.valueOnly))
    }
    if invocation.isPattern(at: 0), printsKeysAndValues, form == .response, invocation.console.result != nil {
      throw ShellError.badArguments(
        "the result would have the names of the matching keys too",
        remedy: "name one key, or add --print-value-only or --keys-only", at: invocation.words[0])
    }
    if !isOneKey, printsKeysAndValues, invocation.context.feedsPut {
      throw ShellError.badArguments(
        "the pipeline would get the names of the keys too, so nothing was written",
        remedy: "name one key, or add --print-value-only", at: invocation.words[0])
    }
  }

  /// Prints the pages of a range as they come, unless a table or the variable of a `let` needs all keys together.
  mutating func add(page: RangeResponse) async throws {
    if form == .table || invocation.console.result != nil {
      var meter = heldBackMeter ?? InputMeter("the result", limit: .remaining(), remedy: EtcdError.fewerKeysRemedy)
      for kv in page.kvs { try meter.add(key: kv.key.count, value: kv.value.count) }
      heldBackMeter = meter
      heldBack += page.kvs
    } else if invocation.format == .yaml, options.content != .keys {
      try await renderYAML(of: page.kvs)
    } else {
      try await print(page, isLast: false)
    }
  }

  /// Prints the response, or the end of one that came in pages.
  mutating func finish(with response: RangeResponse) async throws {
    flushYAML()
    var rest = response
    if !heldBack.isEmpty { rest.kvs = heldBack }
    // With --hex, the text is four times as large as the response, so print a few keys at a time.
    if invocation.isHex, invocation.format == .simple, form == .response, invocation.console.result == nil {
      for keys in exchange(&rest.kvs, with: []).chunks(of: 16) {
        try await print(.with { $0.kvs = Array(keys) }, isLast: false)
      }
    }
    try await print(rest, isLast: true)
  }

  /// Renders a page in parallel while the previous page is printed. The first page is printed at once.
  private mutating func renderYAML(of kvs: [KeyValue]) async throws {
    invocation.willPrint(kvs)
    let documents = try await ParallelMap.run(kvs) { kv, _ in
      YAMLForm.text(of: kv)
    } meanwhile: {
      flushYAML()
    }
    unprintedYAML = documents
    if !hasPrinted { flushYAML() }
    hasPrinted = true
  }

  /// Prints the rendered page that is still buffered.
  mutating func flushYAML() {
    let documents = exchange(&unprintedYAML, with: [])
    if !documents.isEmpty { invocation.console.write { for document in documents { $0 += document } } }
  }

  private mutating func print(_ response: RangeResponse, isLast: Bool) async throws {
    // Unlike the other forms, `.objects` can be chosen only once the first values are known.
    if form == .response, !hasPrinted, invocation.pipeSelectsFields(of: response.kvs, isOneKey: isOneKey) {
      form = .objects
    }
    if !hasPrinted, !isOneKey, let first = response.kvs.first { informOfPlaceholder(first) }
    if form != .response { invocation.willPrint(response.kvs) }  // Tracks secrets. `show(_:part:)` does so itself.
    if options.content == .keys, invocation.feedsLoop { for kv in response.kvs { invocation.willList(key: kv.key) } }
    if isOneKey, invocation.context.feedsPut, let kv = response.kvs.first { PipedPut.sourceObserver?(kv.value) }
    switch form {
    case .response:
      let isValueOnly = options.printsValueOnly || (isOneKey && invocation.format == .yaml)
      try await invocation.show(
        .range(response, valueOnly: isValueOnly, keysOnly: options.content == .keys),
        part: RangePart(isFirst: !hasPrinted, isLast: isLast))
    case .count:
      invocation.report(["count": .count(response.count)]) { invocation.console.writeLine("\(response.count)") }
    case .table:
      try invocation.show(KeyRows(kvs: response.kvs, showsValues: options.content != .keys).records(for: invocation))
    case .bareValue:
      if let kv = response.kvs.first { printBareValue(of: kv) }
    case .objects:
      for kv in response.kvs { invocation.console.writeLine(invocation.pipedValue(kv.value) ?? kv.value) }
    }
    hasPrinted = true
  }

  /// APISIX stores `init_dir` under the name of each directory, and jq's error wouldn't name that key.
  private func informOfPlaceholder(_ kv: KeyValue) {
    guard kv.key.last == DirectoryPath.separator, !kv.value.isEmpty, invocation.personReadsMessages,
      invocation.feedsJSONTool, kv.value.jsonError != nil
    else { return }
    let advice = kv.key == startKey ? "; `get DIR/*` skips that key" : ""
    invocation.inform("the value of \(Quoting.name(kv.key)) is not JSON\(advice)")
  }

  private func printBareValue(of kv: KeyValue) {
    if let decoded = invocation.pipedValue(kv.value) { return invocation.console.writeLine(decoded) }
    if let variable = invocation.console.result {
      variable.take(kv)  // For `let NAME = get KEY`.
    } else if invocation.personReadsMessages, KubernetesObject(kv.value)?.isJSON == false {
      invocation.inform("this Kubernetes object is stored in a binary format; add -w yaml to print it as kubectl does")
    }
    let hasOpenLine = !kv.value.isEmpty && kv.value.last != UInt8(ascii: "\n")
    let needsNewline =
      (options.printsValueOnly || (hasOpenLine && invocation.feedsLineCounter)) && invocation.console.result == nil
      && !PipedPut.isBinary(kv.value)
    if needsNewline { invocation.console.writeLine(kv.value) } else { invocation.console.write([UInt8](kv.value)) }
  }
}
