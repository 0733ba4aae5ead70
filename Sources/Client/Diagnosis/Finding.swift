import EtcdAPI

/// A problem that a cluster has, or will soon have.
package struct Finding: Sendable, Equatable {
  package enum Severity: String, Sendable, CaseIterable, Comparable {
    /// Worth knowing, but possibly intended.
    case note
    /// The cluster works, but needs attention.
    case warning
    /// The cluster's health could not be determined.
    case unknown
    case degraded
    /// Writes fail, or responses may be wrong.
    case unhealthy

    package static func < (lhs: Severity, rhs: Severity) -> Bool {
      allCases.firstIndex(of: lhs)! < allCases.firstIndex(of: rhs)!
    }
  }

  /// A measured value, and the threshold that it crossed.
  package struct Measure: Sendable, Equatable {
    package var figure: Double
    package var limit: Double
    package var unit: String

    init(_ figure: Double, limit: Double, _ unit: String) {
      self.figure = figure
      self.limit = limit
      self.unit = unit
    }

    static func milliseconds(fromSeconds seconds: Double, limit: Double) -> Measure {
      Measure(seconds * 1000, limit: limit * 1000, "ms")
    }

    static func percent(fromFraction fraction: Double, limit: Double) -> Measure {
      Measure(fraction * 100, limit: limit * 100, "percent")
    }
  }

  /// A sentence that reports the same finding for several members at once.
  struct GroupText: Equatable {
    var beforeNames: String
    var afterNames: String
  }

  package var code: Code
  package var severity: Severity
  /// The name of the affected member; nil if the finding concerns the whole cluster.
  package var member: String?
  /// The member's ID, which safety checks prefer because names need not be unique; nil if only the name is known.
  private var memberID: UInt64?
  package let text: String
  /// Supporting lines, such as log excerpts, that a report prints below the text.
  package var evidence: [String] = []
  package var measure: Measure?
  package var remedy: String?
  /// The commands that carry out the remedy, in order. They are safe to run in the observed state.
  package var commands: [SuggestedCommand]
  var groupText: GroupText?
  /// A report prints this once, in place of all findings that share it.
  var sharedText: String?

  init(
    _ code: Code, _ severity: Severity, of member: (any FindingSubject)? = nil, _ text: String,
    _ measure: Measure? = nil, remedy: String? = nil, run commands: [SuggestedCommand] = []
  ) {
    self.code = code
    self.severity = severity
    self.member = member?.subjectName
    memberID = member?.subjectID
    self.text = text
    self.measure = measure
    self.remedy = remedy
    self.commands = commands
  }

  package func concerns(_ subject: some FindingSubject) -> Bool {
    if let memberID, let id = subject.subjectID { return memberID == id }
    return member == subject.subjectName
  }

  func hasSameMember(as other: Finding) -> Bool {
    if let memberID, let id = other.memberID { return memberID == id }
    return member == other.member
  }
}

/// A member, or an endpoint at which one is expected.
package protocol FindingSubject {
  var subjectName: String { get }
  var subjectID: UInt64? { get }
}

extension Member: FindingSubject {
  package var subjectName: String { title }
  package var subjectID: UInt64? { id }
}

extension Probe: FindingSubject {
  package var subjectName: String { name }
  package var subjectID: UInt64? { member?.id }
}

extension String: FindingSubject {
  package var subjectName: String { self }
  package var subjectID: UInt64? { nil }
}
