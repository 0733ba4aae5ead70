import Essentials
import EtcdAPI

/// A message that names a range of keys.
package protocol RangeMessage {
  init()
  var key: Data { get set }
  var rangeEnd: Data { get set }
}

extension RangeMessage {
  package var range: KeyRange {
    get { KeyRange(key: key, end: rangeEnd) }
    set {
      key = newValue.key
      rangeEnd = newValue.end
    }
  }

  package init(_ range: KeyRange, _ configure: (inout Self) -> Void = { _ in }) {
    self.init()
    self.range = range
    configure(&self)
  }
}

extension RangeRequest: RangeMessage {
  /// - Parameter revision: 0 for the newest.
  package init(_ range: KeyRange, at revision: Int64, _ configure: (inout Self) -> Void = { _ in }) {
    self.init(range, configure)
    self.revision = revision
  }
}

extension WatchCreateRequest: RangeMessage {
  package init(_ range: KeyRange, from revision: Int64, _ configure: (inout Self) -> Void = { _ in }) {
    self.init(range, configure)
    startRevision = revision
  }
}

extension DeleteRangeRequest: RangeMessage {}
extension Compare: RangeMessage {}
extension AuthPermission: RangeMessage {}
extension AuthRoleRevokePermissionRequest: RangeMessage {}
