/// The side of a connection that a certificate is for. The number ends the usage's object identifier.
public enum CertificateUsage: UInt8, Sendable {
  case serverAuth = 1
  case clientAuth = 2
}

/// The uses to which a certificate is limited.
struct ExtendedKeyUsages: Sendable {
  private static let extensionID: [UInt8] = [0x55, 0x1d, 0x25]
  private static let anyUsage = extensionID + [0]
  private static let usagePrefix: [UInt8] = [0x2b, 6, 1, 5, 5, 7, 3]

  /// Empty if there is no limit.
  private var listed: [[UInt8]] = []

  ///     Certificate = { { …, [3] { { OID, critical?, OCTET STRING ( { OID… } ) }… } }, … }
  init(certificate: [UInt8]) {
    var outer = DERReader(certificate[...])
    guard var body = outer.next()?.children, var fields = body.next()?.children else { return }
    var field = fields.next()
    while field != nil, field?.tag != 0xa3 { field = fields.next() }
    guard var wrapper = field?.children, var extensions = wrapper.next()?.children else { return }
    while var parts = extensions.next()?.children {
      guard parts.next()?.content.elementsEqual(Self.extensionID) == true, let second = parts.next() else { continue }
      var value = (parts.next() ?? second).children
      var usages = value.next()?.children
      while let usage = usages?.next() { listed.append(Array(usage.content)) }
    }
  }

  func allow(_ usage: CertificateUsage) -> Bool {
    listed.isEmpty || listed.contains(Self.anyUsage) || listed.contains(Self.usagePrefix + [usage.rawValue])
  }
}
