import Essentials
import EtcdAPI
import GoText

/// The rules of a diagnosis: an observation in, findings out. ``Diagnosis`` lists them.
enum Rules {
  static func omissions(_ seen: Observation) -> [Omission] {
    var omissions = seen.probes(.unreachable).map { probe in
      var cause = ""
      if let failure = probe.failure, failure.connectionProblem?.serverMayBeRunning == true {
        cause = " (\(failure.reason))"
      }
      return Omission(.member, of: probe.name, "not reachable from here\(cause), but connected to the cluster")
    }
    for probe in seen.reached {
      if let failure = probe.failure, !failure.isSilence {
        omissions.append(Omission(.status, of: probe.name, failure.shortReason))
      }
      if let failure = probe.metricsFailure {
        let reason =
          "no metrics (\(failure.reason.replacing(probe.endpoint, with: "it"))); "
          + "if they have another port, give --metrics-urls"
        if probe.quota == nil { omissions.append(Omission(.quota, of: probe.name, reason)) }
        if seen.study != nil { omissions.append(Omission(.metrics, of: probe.name, reason)) }
      } else if let study = seen.study, study.growth(of: probe) == nil, !study.hasRestarted(probe) {
        omissions.append(Omission(.metrics, of: probe.name, "it has sent its metrics only once"))
      }
    }
    if seen.alarms == nil, !seen.reached.isEmpty { omissions.append(Omission(.alarms, "no member has listed them")) }
    return omissions
  }

  /// `412 ms`
  static func milliseconds(_ seconds: Double) -> String { "\(Int64(figure: (seconds * 1000).rounded())) ms" }

  /// `40 seconds`, `3 hours`
  static func span(_ seconds: Double) -> String {
    let units: [(name: String, seconds: Double)] = [("days", 86400), ("hours", 3600), ("minutes", 60)]
    let unit = units.first { seconds >= 2 * $0.seconds } ?? ("seconds", 1)
    return "\(max(2, Int64(figure: (seconds / unit.seconds).rounded()))) \(unit.name)"
  }

  static func count(_ figure: Double) -> Int64 { Int64(figure: figure) }

  static func list(_ names: [String]) -> String { names.joined(separator: ", ") }

  static func text(ofKey key: Data) -> String {
    let text = String(decoding: key, as: UTF8.self)
    return text.isPlainWord ? text : GoValue.quoted(text)
  }
}
