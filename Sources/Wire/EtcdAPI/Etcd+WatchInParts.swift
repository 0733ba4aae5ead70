extension WatchStream {
  /// Set by ``Etcd/watchInParts(_:)``. It is task-local so that it reaches the client through any `Etcd` wrappers.
  @TaskLocal package static var splitsLargeResponses = false
}

extension Etcd {
  /// Opens a watch that saves memory by splitting a remote server's large responses at revision boundaries. Don't use
  /// it if the caller depends on how the server groups events.
  package func watchInParts(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    let opened = await WatchStream.$splitsLargeResponses.withValue(true) {
      await outcome { () async throws(EtcdError) in try await watch(request) }
    }
    return try opened.get()
  }
}
