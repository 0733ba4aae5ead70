import GoText
import Metrics

/// `--feature-gates` of etcd 3.6 and later: `InitialCorruptCheck=true,CompactHashCheck=true`. Most features had an
/// experimental flag before, which has the same effect.
enum FeatureGates {
  private enum Feature {
    case flag(String)  // Equivalent to the experimental flag of this name.
    case ignored(because: String)  // Accepted, but without effect.
  }

  private static let features: [String: Feature] = [
    "CompactHashCheck": .flag("experimental-compact-hash-check-enabled"),
    "InitialCorruptCheck": .flag("experimental-initial-corrupt-check"),
    "LeaseCheckpoint": .flag("experimental-enable-lease-checkpoint"),
    "LeaseCheckpointPersist": .flag("experimental-enable-lease-checkpoint-persist"),
    "StopGRPCServiceOnDefrag": .flag("experimental-stop-grpc-service-on-defrag"),
    "TxnModeWriteWithSharedBuffer": .flag("experimental-txn-mode-write-with-shared-buffer"),
    "AllAlpha": .ignored(because: "features must be enabled individually"),
    "AllBeta": .ignored(because: "features must be enabled individually"),
    "FastLeaseKeepAlive": .ignored(because: "leases are always renewed immediately"),
    "PriorityRequest": .ignored(because: "requests are processed in the order of their arrival"),
    "SetMemberLocalAddr": .ignored(because: "the operating system chooses the local address"),
  ]

  /// The features that etcd marks as beta; the others are alpha.
  private static let beta: Set = ["AllBeta", "FastLeaseKeepAlive", "TxnModeWriteWithSharedBuffer"]
  /// The features that are always enabled in etch.
  private static let builtIn: Set = ["FastLeaseKeepAlive", "LeaseCheckpointPersist"]

  /// Registers a gauge for each feature. It shows whether the feature is in effect, not whether it was requested.
  static func register(_ values: FlagValues, in registry: MetricRegistry) {
    let gauges = registry.gauges(
      "etcd_server_feature_enabled", "Whether each feature gate is enabled (1) or disabled (0).",
      labels: ["name", "stage"])
    for (name, feature) in features {
      var isEnabled = builtIn.contains(name)  // The answer for a feature whose flag etch ignores, or that has no flag.
      if case .flag(let flagName) = feature, let flag = FlagTable.flag(flagName), flag.effect == .used {
        isEnabled = GoValue.bool(values[flag] ?? flag.defaultValue)!
      }
      gauges[name, beta.contains(name) ? "BETA" : "ALPHA"].set(isEnabled ? 1 : 0)
    }
  }

  /// The problem with a value, in the words of etcd; nil if there is none.
  static func problem(with text: String) -> String? {
    for (name, value) in pairs(text) {
      guard let value else { return "missing bool value for \(name)" }
      if GoValue.bool(value) == nil {
        return
          "invalid value of \(name)=\(value), err: strconv.ParseBool: parsing \(GoValue.quoted(value)): invalid syntax"
      }
      if features[name] == nil { return "unrecognized feature gate: \(name)" }
    }
    return nil
  }

  /// The experimental flags that a valid value sets.
  static func flags(in text: String) -> [(flag: ServerFlag, text: String)] {
    pairs(text).compactMap { name, value in
      guard case .flag(let flag)? = features[name], let value else { return nil }
      return (FlagTable.flag(flag)!, value)
    }
  }

  /// The features in a valid value that have no effect, with the reason.
  static func ignored(in text: String) -> [(feature: String, reason: String)] {
    pairs(text).compactMap { name, value in
      guard case .ignored(let reason)? = features[name], let value else { return nil }
      return ("\(name)=\(value)", reason)
    }
  }

  private static func pairs(_ text: String) -> [(name: String, value: String?)] {
    text.split(separator: ",").map { pair in
      let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      return (String(parts[0].trimmingWhitespace()), parts.count == 2 ? String(parts[1].trimmingWhitespace()) : nil)
    }
  }
}
