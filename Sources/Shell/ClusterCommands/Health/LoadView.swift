import ShellTerminal
import ShellCore
import EtcdAPI
import LineEditing
import ShellLanguage
import ShellOutput

/// The state of `top` on a terminal: a table of the members, and curves of the last minutes.
struct LoadView: ScreenView {
  /// The next samples, after a pause.
  struct Request: Sendable {}
  typealias Answer = Result<[MemberActivity.Sample], ShellError>

  private static let historyMax = 1000

  let place: String
  /// The time between two samples.
  let interval: String
  private var last: [MemberActivity.Sample]
  private(set) var activities: [MemberActivity] = []
  private var history: [Curve: [Double]] = [:]
  private var problem: String?
  private var isWaiting = false
  private var size = (columns: 80, rows: 24)
  private(set) var isFinished = false

  /// The busiest or the furthest behind of the members counts.
  private enum Curve: String, CaseIterable {
    case writes = "writes/s"
    case reads = "reads/s"
    case syncTime = "fsync ms"
    case lag
    case size
  }

  init(place: String, interval: String, _ first: [MemberActivity.Sample]) {
    self.place = place
    self.interval = interval
    last = first
  }

  mutating func handle(_ input: ScreenInput<Answer>) -> [Request] {
    switch input {
    case .key(.scalar("q")), .key(.scalar("\u{3}")), .key(.scalar("\u{1b}")): isFinished = true
    case .key, .time: break
    case .size(let columns, let rows): size = (columns, rows)
    case .answer(let answer):
      isWaiting = false
      take(answer)
    }
    if isWaiting { return [] }
    isWaiting = true
    return [Request()]
  }

  private mutating func take(_ answer: Answer) {
    switch answer {
    case .success(let next):
      problem = nil
      activities = zip(last, next).map { MemberActivity(from: $0, to: $1) }
      last = next
      for curve in Curve.allCases {
        let values = activities.compactMap { value(curve, of: $0) }
        guard let most = values.max() else { continue }
        history[curve, default: []].append(most)
        if history[curve]!.count > Self.historyMax { history[curve]!.removeFirst() }
      }
    case .failure(let error): problem = [error.message, error.cause].compactMap(\.self).joined(separator: ": ")
    }
  }

  private func value(_ curve: Curve, of activity: MemberActivity) -> Double? {
    switch curve {
    case .writes: activity.writes
    case .reads: activity.reads
    case .syncTime: activity.syncTime
    case .lag: lag(of: activity).map(Double.init)
    case .size: activity.status.map { Double($0.dbSize) }
    }
  }

  /// The number of log entries that the member has still to apply.
  private func lag(of activity: MemberActivity) -> UInt64? {
    guard let status = activity.status, let newest = activities.compactMap(\.status?.raftIndex).max() else {
      return nil
    }
    return newest - min(newest, status.raftAppliedIndex)
  }

  // MARK: - The screen

  var lines: [ScreenLine] {
    var lines = [header, ""] + table + [""] + curves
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
    if activities.isEmpty { return ["reading"] }
    let headings = ["ENDPOINT", "LEADER", "WRITES/S", "READS/S", "WATCHES", "FSYNC MS", "LAG", "SIZE"]
    let rows = activities.map { activity in
      guard let status = activity.status else { return [activity.endpoint, "no answer"] }
      return [
        activity.endpoint, activity.isLeader ? "yes" : "", Self.text(activity.writes), Self.text(activity.reads),
        activity.watches.map(String.init) ?? "", Self.text(activity.syncTime), lag(of: activity).map(String.init) ?? "",
        sizeText(status.dbSize),
      ]
    }
    let first = ([headings] + rows).map { $0[0].columnCount }.max()! + 2
    func line(_ cells: [String], _ style: String) -> ScreenLine {
      cells.enumerated().reduce(ScreenLine()) { line, cell in
        line + ScreenLine(cell.element, style).fitted(to: cell.offset == 0 ? first : 10)
      }
    }
    return [line(headings, TerminalStyle.heading)]
      + zip(rows, activities).map { line($0, $1.status == nil ? TerminalStyle.bad : "") }
  }

  private var curves: [ScreenLine] {
    Curve.allCases.compactMap { curve in
      guard let values = history[curve], let now = values.last else { return nil }
      let text = { (value: Double) in curve == .size ? sizeText(Int64(value)) : Self.text(value) }
      let shown = values.suffix(max(1, size.columns - 40))
      return ScreenLine(curve.rawValue).fitted(to: 10) + ScreenLine(text(now)).fitted(to: 10)
        + ScreenLine(Self.curve(shown), TerminalStyle.key)
        + ScreenLine("  most \(text(shown.max() ?? now))", TerminalStyle.dim)
    }
  }

  /// `▁▂▅█`
  static func curve(_ values: some Collection<Double>) -> String {
    let steps = Array("▁▂▃▄▅▆▇█")
    let most = values.max() ?? 0
    return String(
      values.map { most > 0 ? steps[Int(($0 / most * Double(steps.count - 1)).rounded())] : steps[0] })
  }

  private static func text(_ number: Double?) -> String { number.map { decimal($0, places: $0 < 100 ? 1 : 0) } ?? "" }
}
