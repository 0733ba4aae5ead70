import Foundation
import TestSupport
import Testing

/// Runs a copy of `.ci/package` with stubs for its tools and for the build.
@Suite(.timeLimit(.minutes(3))) struct PackagingTests {
  private static let script = """
    set -e
    cd "$1"
    cp -R "$2" .ci
    mkdir -p bin lib/swift_static/linux
    touch lib/swift_static/linux/libswiftCore.a
    stub() { printf '#!/bin/sh\\n%s\\n' "$2" >"$1" && chmod +x "$1"; }
    for tool in swift ld.lld git strip readelf gzip tar dpkg dpkg-deb dpkg-query dpkg-shlibdeps; do stub bin/$tool :; done
    stub bin/clang 'name=${1#*=}; case " $MISSING " in *" $name "*) echo $name ;; *) echo /lib/$name ;; esac'
    stub .ci/build-release 'echo compiling; exit 9'
    for tool in bash dirname readlink; do ln -s "$(command -v $tool)" bin/; done
    for name in $3; do rm -f bin/$name lib/swift_static/linux/$name; done
    MISSING=$3 PATH=$PWD/bin .ci/package
    """

  private func package(without missing: String) async throws -> Program.Output {
    let folder = TemporaryFolder()
    defer { withExtendedLifetime(folder) {} }
    let scripts = Repository.file(".ci")
    return try await Program.run("sh", ["-c", Self.script, "sh", folder.path, scripts, missing])
  }

  @Test(
    "Anything missing is reported before compiling, with the fix",
    arguments: [
      ("dpkg", "only be built on Debian or Ubuntu"), ("swift", "Install Swift"), ("ld.lld", "ld.lld is missing"),
      ("libswiftCore.a", "libswiftCore.a is missing"), ("libedit.a", "apt-get install -y libedit-dev\n"),
      ("strip readelf dpkg-shlibdeps libmd.a", "apt-get install -y binutils dpkg-dev libmd-dev\n"),
    ])
  func missingTools(missing: String, advice: String) async throws {
    let output = try await package(without: missing)
    #expect(output.status == 1 && output.text.isEmpty)
    #expect(output.errorText.contains(advice))
    #expect(output.errorText.contains("swift build -c release --product etch --static-swift-stdlib"))
  }

  @Test("With all tools, the build starts")
  func allTools() async throws {
    let output = try await package(without: "")
    #expect(output.text == "compiling\n", "\(output)")
  }
}
