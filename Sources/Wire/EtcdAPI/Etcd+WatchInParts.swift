extension WatchStream {
  /// Carries the choice of ``Etcd/watchInParts(_:)`` through any wrappers to the client.
  @TaskLocal package static var splitsLargeResponses = false
}

extension Etcd {
  /// Opens a watch that needs little memory: a remote server's large response arrives as several, each with whole
  /// revisions. It is not for callers that depend on how the server groups the events.
  package func watchInParts(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    let opened = await WatchStream.$splitsLargeResponses.withValue(true) {
      await outcome { () async throws(EtcdError) in try await watch(request) }
    }
    return try opened.get()
  }
}
