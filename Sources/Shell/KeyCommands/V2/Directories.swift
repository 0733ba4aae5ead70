import Essentials
import Keyspace
import ShellCore
import ShellLanguage

extension Command {
  package static let mkdir = Command(
    "mkdir", group: .v2, summary: "Checks that a directory name is unused; writes nothing",
    parameters: [Parameter("directory", .key)],
    details: """
      This command exists for scripts written for etcdctl v2. You do not need to create directories: /app/ exists as
      soon as it contains a key. Fails with error 105 and exit status 4 if a directory or key with this name exists.

      etch remembers the name until it exits or you use `rmdir`, so that `cp` and `mv` treat it as a directory.
      """,
    examples: ["mkdir /new"], effects: .readsKeys
  ) { invocation in
    let name = invocation.words[0]
    let directory = Data(name.bytes)
    let (existingKey, revision) = try await invocation.etcd.pair(directory, at: invocation.viewpoint.revision)
    if existingKey != nil { throw V2Error.keyAlreadyExists(directory).error(at: revision, word: name) }
    if try await !invocation.etcd.isDirectoryEmpty(directory, at: invocation.viewpoint.revision) {
      throw V2Error.keyAlreadyExists(directory).error(at: revision, word: name)
    }
    let prefix = DirectoryPath.prefix(of: directory)
    invocation.session.declaredDirectories.insert(prefix)
    guard invocation.isTypedAtPrompt else { return }
    invocation.console.writeErrorLine(
      "etcd has no empty directories; \(Quoting.name(prefix)) will appear when you put, copy or move a key into it")
  }

  package static let rmdir = Command(
    "rmdir", group: .v2, summary: "Checks that a directory is empty; writes nothing",
    parameters: [Parameter("directory", .key)],
    details: """
      This command exists for scripts written for etcdctl v2. Fails with exit status 4 if the directory is not empty
      (error 108) or if the name is a key (error 104). Use `rm --recursive` to remove a directory and everything in
      it.
      """,
    examples: ["rmdir /new"], effects: .readsKeys
  ) { invocation in
    let name = invocation.words[0]
    let directory = Data(name.bytes)
    let (existingKey, revision) = try await invocation.etcd.pair(directory, at: invocation.viewpoint.revision)
    if try await !invocation.etcd.isDirectoryEmpty(directory, at: invocation.viewpoint.revision) {
      throw V2Error.directoryNotEmpty(directory).error(
        at: revision, word: name,
        remedy: "use `rm --recursive` to remove a directory and everything in it")
    }
    if existingKey != nil { throw V2Error.notADirectory(directory).error(at: revision, word: name) }
    invocation.session.declaredDirectories.remove(DirectoryPath.prefix(of: directory))
  }
}
