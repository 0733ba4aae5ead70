import Essentials
import EtcdAPI

/// The workload of `check perf` and `check datascale`: a ``Load`` that writes random keys.
struct LoadCheck: Sendable {
  var clients: Int
  var rate: Int?
  var duration: Duration?
  var count: Int?
  var prefix: Data
  var keySize: Int
  var valueSize: Int

  typealias Figures = Load.Figures

  func run(on etcd: any Etcd, answered: @escaping @Sendable () -> Void = {}) async throws -> Figures {
    let value = Data(count: valueSize)
    let load = Load(clients: clients, rate: rate, duration: duration, count: count) {
      [self] etcd, _ async throws(EtcdError) in
      _ = try await etcd.put(
        .with {
          $0.key = prefix + randomKey()
          $0.value = value
        })
    }
    return try await load.run(on: etcd, answered: answered)
  }

  /// A random number, followed by zeros.
  private func randomKey() -> Data {
    var key = Data(count: keySize)
    withUnsafeBytes(of: UInt64.random(in: .min ... .max)) { key.replaceSubrange(0..<8, with: $0) }
    return key
  }
}
