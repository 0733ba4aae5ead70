import Platform
import CEditline

extension EditLoop {
  /// Reads a line without showing or saving it. Nil after Ctrl-C, or Ctrl-D on an empty line.
  func readSecret() -> String? {
    updateScreenSize()
    el_reset(line)
    editline_set_edit_mode(line, 1)
    defer {
      editline_set_edit_mode(line, 0)
      SystemCalls.write(painter.leave(), to: output)
    }
    var secret: [Unicode.Scalar] = []
    handleMessagesWhileReading()
    if isCancelled { return nil }
    while true {
      while let key = decoder.next() {
        switch key {
        case .scalar("\n"), .scalar("\r"): return String(String.UnicodeScalarView(secret))
        case .scalar(.control("C")): return nil
        case .scalar(.control("D")):
          if secret.isEmpty { return nil }
        case .scalar(.backspace), .scalar(.del): _ = secret.popLast()
        case .scalar(.control("U")): secret = []
        case .scalar(let scalar) where scalar.value >= 0x20: secret.append(scalar)
        case .paste(let text): secret += text.unicodeScalars.filter { $0.value >= 0x20 }
        default: break
        }
      }
      show()
      guard waitForInput(), !isCancelled else { return nil }
    }
  }
}
