import Diagnosis
import GoText
import LineEditing
import ShellLanguage
import ShellOutput
import ShellTerminal

/// The state of `top` on a terminal: a table of the members, and sparklines of recent values.
struct LoadView: ScreenView {
  /// Asks for the next sample, which is taken after the interval.
  struct Request: Sendable { var last: Observation }
  typealias Answer = Result<Observation, ShellError>

  private static let maxHistoryCount = 1000
  private static let layout = TableLayout(
    ["member": .memberName, "leader": .essential, "writes/s": .high, "fsync ms": .high, "lag": .high, "size": .high],
    remedy: "widen the terminal", keepsEmptyColumns: true)
  /// The width of each of the two columns before a sparkline: the label and the current value.
  private static let captionWidth = 10
  /// The width reserved for the maximum after a sparkline.
  private static let peakLabelWidth = 20

  /// The name of the cluster, for the header.
  let place: String
  /// The time between two samples.
  let interval: String
  private var last: Observation
  private var remarks: [String] = []
  private(set) var activities: [MemberActivity] = []
  private var history: [Curve: [Double]] = [:]
  private var problem: String?
  private var isWaiting = false
  private var size = (columns: 80, rows: 24)
  private(set) var isFinished = false

  /// The measurements that are drawn as sparklines. Each sparkline shows the highest value among the members.
  private enum Curve: String, CaseIterable {
    case writes = "writes/s"
    case reads = "reads/s"
    case syncTime = "fsync ms"
    case lag
    case size
  }

  init(place: String, interval: String, _ first: Observation) {
    self.place = place
    self.interval = interval
    last = first
  }

  mutating func handle(_ input: ScreenInput<Answer>) -> [Request] {
    switch input {
    // Quit on q, Ctrl-C or Escape.
    case .key(.scalar("q")), .key(.scalar("\u{3}")), .key(.scalar("\u{1b}")): isFinished = true
    case .key, .time: break
    case .size(let columns, let rows): size = (columns, rows)
    case .answer(let answer):
      isWaiting = false
      addSample(answer)
    }
    if isWaiting { return [] }  // Keep exactly one request in flight.
    isWaiting = true
    return [Request(last: last)]
  }

  private mutating func addSample(_ answer: Answer) {
    switch answer {
    case .success(let next):
      problem = nil
      activities = MemberActivity.all(from: last, to: next).sortedByName
      remarks = Diagnosis(next).remarks
      last = next
      for curve in Curve.allCases {
        let values = activities.compactMap { value(curve, of: $0) }
        guard let highest = values.max() else { continue }
        history[curve, default: []].append(highest)
        if history[curve]!.count > Self.maxHistoryCount { history[curve]!.removeFirst() }
      }
    case .failure(let error): problem = [error.message, error.cause].compactMap(\.self).joined(separator: ": ")
    }
  }

  private func value(_ curve: Curve, of activity: MemberActivity) -> Double? {
    switch curve {
    case .writes: activity.writes
    case .reads: activity.reads
    case .syncTime: activity.syncTime
    case .lag: activity.lag.map(Double.init)
    case .size: activity.probe.size.map(Double.init)
    }
  }

  // MARK: - The screen

  var lines: [ScreenLine] {
    var lines = [header, ""] + table + remarks.map { ScreenLine($0, TerminalStyle.bad) } + [""]
    let requests = activities.compactMap(\.requestsText).map { ScreenLine($0) }
    if !requests.isEmpty { lines += requests + [""] }
    lines += curves
    lines = Array(lines.prefix(size.rows - 1))
    while lines.count < size.rows - 1 { lines.append("") }
    lines.append(problem.map { ScreenLine($0, TerminalStyle.bad) } ?? "q quits")
    return lines.map { $0.fitted(to: size.columns) }
  }

  private var header: ScreenLine {
    var line = ScreenLine(place, TerminalStyle.heading)
    line.add("  every \(interval)", TerminalStyle.dim)
    return line
  }

  private var table: [ScreenLine] {
    if activities.isEmpty { return ["collecting the first sample"] }
    let headings = ["member", "leader", "writes/s", "reads/s", "sent/s", "watches", "fsync ms", "lag", "size"]
    let records = Records(headings, rows: activities.map(Self.row)).laidOut(Self.layout)
    return FittedTable(records, style: TerminalStyle(color: true, width: size.columns)).lines.map { spans in
      spans.reduce(into: ScreenLine()) { $0.add($1.text, $1.style) }
    }
  }

  private static func row(of activity: MemberActivity) -> [Records.Field] {
    let condition = activity.condition
    let figures: [Records.Field] = [
      .text(text(activity.writes)), .text(text(activity.reads)),
      activity.sent.map { .size(Int64(saturating: $0)) } ?? .nothing, activity.watches.map { .count($0) } ?? .nothing,
      .text(text(activity.syncTime)), .number(activity.lag), activity.probe.size.map { .size($0) } ?? .nothing,
    ]
    let member = [condition.field(activity.probe.name), condition.leaderField(isLeader: activity.isLeader)]
    return member + figures.map { condition.statusPlaceholder == nil ? $0 : .nothing }
  }

  private var curves: [ScreenLine] {
    Curve.allCases.compactMap { curve in
      guard let values = history[curve], let latest = values.last else { return nil }
      let format = { (value: Double) in curve == .size ? sizeText(Int64(value)) : Self.text(value) }
      let shown = values.suffix(max(1, size.columns - 2 * Self.captionWidth - Self.peakLabelWidth))
      return ScreenLine(curve.rawValue).fitted(to: Self.captionWidth)
        + ScreenLine(format(latest)).fitted(to: Self.captionWidth)
        + ScreenLine(Self.curve(shown), TerminalStyle.key)
        + ScreenLine("  max \(format(shown.max() ?? latest))", TerminalStyle.dim)
    }
  }

  /// Draws the values as a sparkline, such as `▁▂▅█`.
  static func curve(_ values: some Collection<Double>) -> String {
    let steps = Array("▁▂▃▄▅▆▇█")
    guard let maximum = values.max(), maximum > 0 else { return String(repeating: steps[0], count: values.count) }
    let topStep = Double(steps.count - 1)
    return String(values.map { steps[Int(($0 / maximum * topStep).rounded())] })
  }

  private static func text(_ number: Double?) -> String {
    guard let number else { return "" }
    return decimal(number, places: number < 100 ? 1 : 0)
  }
}
