/// A Pod called `name`, as the API server stores it.
func quotedPod(_ name: String) -> String {
  let size = name.utf8.count
  func byte(_ number: Int) -> String { "\\x" + (number < 16 ? "0" : "") + String(number, radix: 16) }
  return "$'k8s\\x00\\n\\x09\\n\\x02v1\\x12\\x03Pod\\x12\(byte(size + 4))\\n\(byte(size + 2))\\n\(byte(size))\(name)'"
}
