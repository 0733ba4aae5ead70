import GoText

/// `%016x`: a lease ID as etcdctl prints and reads it.
public func leaseText(_ id: Int64) -> String { UInt64(bitPattern: id).hexadecimal(digits: 16) }

/// `%16x`: a member ID as etcdctl prints it in sentences, padded with spaces.
func paddedMemberText(_ id: UInt64) -> String {
  let digits = String(id, radix: 16)
  return String(repeating: " ", count: 16 - digits.count) + digits
}

/// `1 key`, `2 keys`
public func keyCount(_ count: Int) -> String { count == 1 ? "1 key" : "\(count) keys" }

/// A number with this many decimal places.
public func decimal(_ value: Double, places: Int) -> String {
  let scale = (0..<places).reduce(1.0) { scale, _ in scale * 10 }
  let scaled = Int64((value.magnitude * scale).rounded())
  let digits = String(scaled)
  let padded = String(repeating: "0", count: max(0, places + 1 - digits.count)) + digits
  let sign = value < 0 && scaled != 0 ? "-" : ""
  return "\(sign)\(padded.dropLast(places))\(places > 0 ? "." : "")\(padded.suffix(places))"
}
