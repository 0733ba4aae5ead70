import EtcdClient
import TransportSecurity

/// The result of opening a new connection to a member's client port or peer port.
struct MemberPort: Sendable {
  var url: String
  var use: Certificate.Use
  var member: String
  var state = RemoteEtcd.PortState.silent

  var isOpen: Bool { if case .open = state { true } else { false } }
  var isRefused: Bool { if case .refused = state { true } else { false } }
  var chain: CertificateChain? { if case .open(let chain) = state { chain } else { nil } }
}
