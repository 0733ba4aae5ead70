/// A size as etcdctl prints it: in powers of 1000, with one decimal place below ten (`20 kB`, `1.2 MB`).
public func sizeText(_ bytes: Int64) -> String {
  let bytes = UInt64(max(0, bytes))
  if bytes < 10 { return "\(bytes) B" }
  var unit: UInt64 = 1
  var names = ["B", "kB", "MB", "GB", "TB", "PB", "EB"][...]
  while bytes / unit >= 1000, names.count > 1 {
    unit *= 1000
    names.removeFirst()
  }
  let tenths = UInt64((Double(bytes) / Double(unit) * 10 + 0.5).rounded(.down))
  let name = names[names.startIndex]
  if tenths < 100 { return "\(tenths / 10).\(tenths % 10) \(name)" }
  return "\(Int64((Double(tenths) / 10).rounded(.toNearestOrEven))) \(name)"
}
