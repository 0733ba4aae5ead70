import Foundation
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(10))) struct FileWritingInteropTests {
  @Test("A full disk", .needsUserNamespaces, arguments: WritingCommand.all)
  func fullDisk(writer: WritingCommand) async throws {
    let output = try await writer.run(
      with: "unshare --map-root-user --mount",
      """
      mkdir disk; mount -t tmpfs -o size=4m tmpfs disk; mkdir disk/out; mount --bind disk/out out; prepare
      cat /dev/zero > disk/filler 2> /dev/null; truncate -s -500K disk/filler
      errors=$(etch \(writer.arguments) 2>&1) && echo succeeded
      [[ $errors = *'No space left'* ]] || echo "$errors"
      verify
      """)
    #expect(output == "complete\n")
  }

  @Test("A replaced file keeps its ACL, and inherits none from its directory", .needsProgram("setfacl", package: "acl"))
  func accessControlLists() async throws {
    let output = try await runInShell(
      """
      save() { etch --nodes 1 -c 'put /a 1' -c 'put /b/c 2' "$@" > /dev/null; }
      show() { echo $(getfacl -cnE "$@"); }
      umask 077; mkdir out keys; touch listed out/plain; chmod 640 out/plain
      setfacl -m u:4242:r listed; setfacl -d -m u:4242:r out
      save -c 'snapshot save listed' -c 'export / out/plain'; show listed; show out/plain
      save -c 'export /a keys --strip / --format folder'; setfacl -m u:4242:r keys/a
      save -c 'export / keys --strip / --format folder'; show keys/b; show keys/b/c
      """)
    #expect(
      output.text.lines() == [
        "user::rw- user:4242:r-- group::--- mask::r-- other::---", "user::rw- group::r-- other::---",
        "user::rwx user:4242:r-x group::--- mask::r-x other::---",
        "user::rw- user:4242:r-- group::--- mask::r-- other::---",
      ])
  }

  @Test(
    "Another user's file, link or pipe in a shared directory doesn't get the backup",
    .needsRoot)
  func sharedDirectory() async throws {
    let output = try await runInShell(
      """
      umask 022; mkdir -m 1777 shared; mkdir theirs; touch shared/file theirs/file theirs/target; mkfifo shared/pipe
      ln -s ../theirs/target shared/link; chown -h 4242 shared/* theirs theirs/*; exec 3<>shared/pipe
      for path in shared/file shared/link theirs/file; do
        etch --nodes 1 snapshot save $path > /dev/null 2>&1; ls -ln $path | { read mode _ user _; echo ${mode::10} $user; }
      done
      cat theirs/target; etch --nodes 1 -c 'put a 1' -c 'export a shared/pipe' 2>&1 | grep -o 'cannot.*'
      """)
    #expect(
      output.text.lines() == [
        "-rw------- 0", "-rw------- 0", "-rw-r----- 4242", "cannot write to shared/pipe, which belongs to another user",
      ])
  }

  @Test("A mounted file is left alone, with a remedy", .needsUserNamespaces)
  func mountedFile() async throws {
    let output = try await runInShell(
      """
      echo old > a; touch b
      unshare --map-root-user --mount sh -c "mount --bind a b; etch --nodes 1 -c 'put k 1' -c 'export k b'; cat b"
      """)
    #expect(output.text.contains("mount its directory") && output.text.hasSuffix("old\n"), "\(output)")
  }
}
