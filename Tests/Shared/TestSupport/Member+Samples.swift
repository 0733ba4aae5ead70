import EtcdAPI

extension Member {
  public init(_ id: UInt64, at clientURLs: String...) {
    self.init()
    self.id = id
    clientUrls = clientURLs
  }

  public init(_ id: UInt64, named name: String) {
    self.init(id, at: "http://127.0.0.1:\(2379 + id)")
    self.name = name
  }
}
