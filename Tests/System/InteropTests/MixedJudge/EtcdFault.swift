import EtcdAPI
import Foundation
import TestSupport

/// A fault of etcd that makes its members differ from etch's. The judge leaves out the requests that could meet it.
///
/// The list covers 3.5.1 and later.
struct EtcdFault: Sendable {
  /// A request that is about to be sent.
  struct Situation {
    var step: RandomRequests.Step
    var view: MemberView
    /// A client of etch with the sender's token.
    var sender: any Etcd
  }

  var reason: String
  /// The releases that have it.
  var releases: [Range<Version>]
  var isMet: @Sendable (Situation) async -> Bool

  static let all = [
    EtcdFault(
      reason: "members that didn't receive a transaction drop its reads, and apply it even if a read is refused",
      releases: ["3.5.0"..<"3.7.0"]
    ) { situation in
      guard situation.step.isSentToEtch, let txn = situation.txn else { return false }
      for case .requestRange(let read) in txn.operations {
        if (try? await situation.sender.range(read)) == nil { return true }
      }
      return false
    },
    EtcdFault(
      reason: "permissions aren't checked in nested transactions",
      releases: ["3.5.0"..<"3.5.28", "3.6.0"..<"3.6.9"]
    ) { $0.isRestricted && $0.txn?.nested.isEmpty == false },
    EtcdFault(
      reason: "a put in a transaction needs no permission for the previous value, or for the keys of its lease",
      releases: ["3.5.0"..<"3.5.30", "3.6.0"..<"3.6.11"]
    ) { $0.isRestricted && $0.txn?.puts.contains { $0.prevKv || $0.lease != 0 } == true },
    EtcdFault(
      reason: "no permissions are checked during an alarm; etch checks those of its own clients before it proposes",
      releases: ["3.5.0"..<"3.6.0"]
    ) { !$0.view.alarms.isEmpty && $0.isRestricted && !$0.step.isSentToEtch },
    EtcdFault(
      reason: "only the last kind of alarm is obeyed, and none once either kind is cleared",
      releases: ["3.5.0"..<"3.6.0"]
    ) {
      guard case .alarm(let request) = $0.step.request, request.action == .activate else { return false }
      return $0.view.alarms.contains { $0.alarm != request.alarm }
    },
    EtcdFault(
      reason: "puts in nested transactions pass the alarm NOSPACE; etch doesn't propose those of its own clients",
      releases: ["3.5.0"..<"3.5.33", "3.6.0"..<"3.6.14", "3.7.0"..<"3.7.1"]
    ) {
      !$0.step.isSentToEtch && $0.view.alarms.contains { $0.alarm == .nospace }
        && $0.txn?.nested.contains { !$0.puts.isEmpty } == true
    },
    EtcdFault(
      reason: "a range that ends before it begins is denied or not, by the shape of a tree that differs by release",
      releases: ["3.5.0"..<"3.8.0"]
    ) { $0.isRestricted && $0.ranges.contains(where: isBackward) },
    EtcdFault(reason: "a permission may end before it begins", releases: ["3.5.0"..<"3.5.8"]) {
      guard case .grant(let request) = $0.step.request else { return false }
      return request.perm.key == request.perm.rangeEnd || isBackward((request.perm.key, request.perm.rangeEnd))
    },
    EtcdFault(
      reason: "Go before 1.19 orders permissions with the same key in another way, in roles with over 6",
      releases: ["3.5.0"..<"3.5.8"]
    ) { $0.sortsEqualKeys(amongOver: 6) },
    EtcdFault(
      reason: "Go before 1.24 orders permissions with the same key in another way, in some roles with over 12",
      releases: ["3.5.8"..<"3.5.23", "3.6.0"..<"3.6.5"]
    ) { $0.sortsEqualKeys(amongOver: 12) },
    EtcdFault(reason: "a read of keys only lacks their leases", releases: ["3.7.0"..<"3.8.0"]) {
      if case .operation(.range(let request)) = $0.step.request { request.keysOnly } else { false }
    },
  ]

  struct Version: Comparable, ExpressibleByStringLiteral {
    private let numbers: [Int]

    init(stringLiteral text: String) { numbers = text.split(separator: ".").compactMap { Int($0) } }

    static func < (a: Version, b: Version) -> Bool { a.numbers.lexicographicallyPrecedes(b.numbers) }
  }
}

private typealias KeyRange = (key: Data, end: Data)

private func isBackward(_ range: KeyRange) -> Bool {
  !range.end.isEmpty && range.end != Data([0]) && range.end.lexicographicallyPrecedes(range.key)
}

extension EtcdFault.Situation {
  fileprivate var ranges: [KeyRange] {
    switch step.request {
    case .operation(.range(let request)): [(request.key, request.rangeEnd)]
    case .operation(.delete(let request)): [(request.key, request.rangeEnd)]
    default: txn?.ranges ?? []
    }
  }

  fileprivate var txn: TxnRequest? { if case .operation(.txn(let request)) = step.request { request } else { nil } }

  fileprivate var isRestricted: Bool {
    view.isAuthEnabled && (view.tokens[step.user] == nil || view.users[step.user]?.contains("root") != true)
  }

  fileprivate func sortsEqualKeys(amongOver count: Int) -> Bool {
    guard case .grant(let request) = step.request else { return false }
    let keys = (view.roles[request.name, default: []] + [request.perm]).map(\.key)
    return keys.count > count && Set(keys).count < keys.count
  }
}

extension TxnRequest {
  fileprivate var operations: [RequestOp.OneOf_Request] { (success + failure).compactMap(\.request) }

  fileprivate var nested: [TxnRequest] {
    operations.compactMap { if case .requestTxn(let txn) = $0 { txn } else { nil } }
  }

  /// Including those of nested transactions.
  fileprivate var ranges: [KeyRange] {
    compare.map { ($0.key, $0.rangeEnd) }
      + operations.flatMap { operation -> [KeyRange] in
        switch operation {
        case .requestRange(let request): [(request.key, request.rangeEnd)]
        case .requestDeleteRange(let request): [(request.key, request.rangeEnd)]
        case .requestTxn(let txn): txn.ranges
        case .requestPut: []
        }
      }
  }

  /// Including those of nested transactions.
  fileprivate var puts: [PutRequest] {
    operations.compactMap { if case .requestPut(let put) = $0 { put } else { nil } } + nested.flatMap(\.puts)
  }
}
