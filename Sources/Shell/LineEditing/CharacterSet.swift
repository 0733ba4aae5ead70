import Platform

/// Sets the C library's character encoding, which libedit uses, to UTF-8 if it is another.
enum CharacterSet {
  private static let prepared: Void = {
    setlocale(LC_CTYPE, "")
    if String(cString: nl_langinfo(nl_item(CODESET))) != "UTF-8" { setlocale(LC_CTYPE, "C.UTF-8") }
  }()

  static func prepare() { _ = prepared }
}
