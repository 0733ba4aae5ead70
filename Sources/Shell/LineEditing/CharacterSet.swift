import Platform

/// Makes sure that the C library's character encoding, which libedit uses, is UTF-8.
enum CharacterSet {
  private static let prepared: Void = {
    setlocale(LC_CTYPE, "")
    if String(cString: nl_langinfo(nl_item(CODESET))) != "UTF-8" { setlocale(LC_CTYPE, "C.UTF-8") }
  }()

  static func prepare() { _ = prepared }
}
