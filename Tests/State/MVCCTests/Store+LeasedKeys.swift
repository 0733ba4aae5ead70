import MVCC

extension Store {
  func keys(of lease: Int64) -> [[UInt8]] { records(of: lease).map { $0.withKey { Array($0) } } }
}
