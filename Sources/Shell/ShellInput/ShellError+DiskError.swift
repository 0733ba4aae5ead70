import BoltFile
import DiskIO
import ShellLanguage

extension ShellError {
  package init(_ error: DiskError) { self.init(error.description, remedy: error.remedy, status: ExitStatus.io) }

  /// Converts an error of an etcdutl command. Unlike other commands, these exit with status 1 if a file can't be used.
  package init(etcdutlError error: any Error) {
    switch error {
    case let error as DiskError: self.init(error.description, remedy: error.remedy)
    case let error as BoltError: self.init("\(error)", remedy: error.remedy)
    default: self.init(any: error)
    }
  }
}
