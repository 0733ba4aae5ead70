import Foundation
import Synchronization

extension TemporaryFolder {
  /// A new folder that is deleted when the process ends. It suits a static property, which is never released.
  public static func lasting(_ label: String) -> TemporaryFolder {
    removeLastingFoldersAtExit
    let folder = TemporaryFolder(label)
    lastingFolders.withLock { $0.append(folder) }
    return folder
  }
}

private let lastingFolders = Mutex<[TemporaryFolder]>([])

private let removeLastingFoldersAtExit: Void = {
  atexit {
    for folder in lastingFolders.withLock({ $0 }) { try? FileManager.default.removeItem(atPath: folder.path) }
  }
}()
