import EtcdAPI

/// The members in a response that lists them.
struct MemberList {
  let members: [Member]
  let header: ResponseHeader
}

extension MemberList {
  /// - Returns: nil for any other response.
  init?<Response>(in response: Response) {
    // Comparing types is much faster than a cast, and every response comes through here.
    if Response.self == MemberListResponse.self, let response = response as? MemberListResponse {
      self.init(members: response.members, header: response.header)
    } else if Response.self == MemberAddResponse.self, let response = response as? MemberAddResponse {
      self.init(members: response.members, header: response.header)
    } else if Response.self == MemberRemoveResponse.self, let response = response as? MemberRemoveResponse {
      self.init(members: response.members, header: response.header)
    } else {
      return nil
    }
  }
}
