import EtcdAPI
import ShellLanguage
import ShellOutput

extension Console {
  /// Prints how long a command took, or adds the time to the command's error so that it appears below the message.
  /// Returns the error that the caller should report.
  package func showTime(_ took: Duration, after failure: (any Error)?) -> (any Error)? {
    let text = "took \(Timing.text(took))"
    guard let failure, failure is ShellError || failure is EtcdError, !Task.isCancelled else {
      writeErrorLine(text)
      return failure
    }
    var error = ShellError(any: failure)
    error.footnote = [error.footnote, text].compactMap(\.self).joined(separator: "\n")
    return error
  }
}
