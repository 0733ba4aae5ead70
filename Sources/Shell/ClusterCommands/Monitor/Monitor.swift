import Essentials
import EtcdAPI
import GoText
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  private static let listsClients = Flag.bool(
    "clients", "list the open connections and their watches instead of showing calls")

  package static let monitor = Command(
    "monitor", group: .watches, summary: "Shows each call that clients make to the embedded node",
    parameters: [.prefix(optional: true)], flags: [listsClients],
    details: """
      Prints the time, client, method, keys, result and duration of each call until you press Ctrl-C. End the command
      with & to run it in the background. With a prefix, shows only the calls and watches that include keys under that
      prefix. Start etch with --listen, so that clients can connect.

      Values, passwords and tokens are never shown, and neither are the commands of this session. If calls arrive faster
      than they can be printed, etch drops lines and reports how many. A terminal shows about
      \(CallPrinter.linesPerSecond) lines per second.

      A remote cluster doesn't report its clients' calls. Use `watch` to see their writes.
      """,
    examples: ["monitor /app/ &", "monitor --clients"], effects: .keepsRunning,
    except: { .keepsRunning.when($0.flags[listsClients]) }, output: .records, runsInBackground: true
  ) { invocation in
    let prefix = invocation.words.isEmpty ? Data() : invocation.prefix(at: 0)
    let filter = invocation.filter
    if invocation[listsClients] {
      if invocation.isBackground {
        throw ShellError.badArguments("monitor --clients cannot run in the background", remedy: "remove the trailing &")
      }
      return try invocation.list(try invocation.callMonitor(for: prefix).connections, under: prefix)
    }
    let printer = try CallPrinter(invocation)
    let monitor = try invocation.callMonitor(for: prefix)
    // Subscribe before starting the background job, so that no call is missed if the next command starts a client.
    let queue = CallQueue(capacity: printer.queueCapacity)
    let subscription = monitor.subscribe { call in
      // Without a prefix, show every call, unless the call has keys that a filter could exclude.
      let isUnrestricted = prefix.isEmpty && (filter.isEmpty || call.keys.isEmpty)
      if isUnrestricted || call.keys.contains(where: { $0.overlaps(prefix: prefix, filter) }) { queue.add(call) }
    }
    let follow: @Sendable () async -> Void = {
      await printer.follow(queue)
      monitor.unsubscribe(subscription)
    }
    let title = prefix.isEmpty ? "monitoring client calls" : "monitoring client calls for \(Quoting.quoted(prefix))"
    if invocation.isBackground { return invocation.session.jobs.start(title) { _ in await follow() } }
    invocation.announceWait(title)
    try await invocation.untilInterrupted {
      await follow()
      try Task.checkCancellation()
    }
  }
}

extension Invocation {
  /// Returns the embedded node's monitor. Throws if no client can connect.
  fileprivate func callMonitor(for prefix: Data) throws(ShellError) -> CallMonitor {
    guard session.node.isEmbedded else {
      throw ShellError(
        "monitor works only on an embedded node, not on \(etcd.endpoints.joined(separator: ", "))",
        cause: "etcd's API doesn't report the calls of other clients; a server logs them with --log-level debug",
        remedy: "watch the clients' writes instead", run: ["watch --prefix \(String(decoding: prefix, as: UTF8.self))"],
        status: ExitStatus.unsupported)
    }
    if let monitor = session.node.monitor { return monitor }
    throw .badArguments(
      "there is nothing to monitor, because no client can connect to this node",
      remedy: "start etch with `--listen 2379`, or use `watch` to see this session's writes")
  }

  /// Prints the result of `monitor --clients`. `fields` holds the rows for JSON output, and `table` for other formats.
  fileprivate func list(_ connections: [ClientConnection], under prefix: Data) throws {
    var fields = Records(["client", "node", "connected seconds", "watches"])
    var table = Records(["client", "node", "connected", "watches"])
    for connection in connections {
      let watches = connection.watches.filter { $0.overlaps(prefix: prefix, filter) }
      if watches.isEmpty, !prefix.isEmpty { continue }
      let seconds = connection.age.components.seconds
      let names: [Records.Field] = [.text(connection.client), .text(connection.node)]
      fields.rows.append(names + [.count(seconds), .records(Records(watches))])
      table.rows.append(names + [.text(GoValue.text(.seconds(seconds))), .texts(watches.map(\.text))])
    }
    if table.rows.isEmpty, personReadsResults, format == .simple {
      return console.writeErrorLine(
        prefix.isEmpty ? "no client is connected" : "no client is watching keys under \(Quoting.quoted(prefix))")
    }
    try show(printsFields ? fields : table.laidOut(TableLayout(["node": .low, "watches": .essential])))
  }
}
