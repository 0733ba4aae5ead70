import Foundation
import TestSupport
import Testing

struct SSHInteropTests {
  @Test("ssh stays in the foreground, whatever its configuration says", .needsProgram("ssh", package: "openssh-client"))
  func forkAfterAuthentication() async throws {
    // The wrapper prints the settings with which ssh would connect. An old ssh rejects the option.
    let script = """
      cd "$1"; echo 'IgnoreUnknown Fork*' > config; echo 'ForkAfterAuthentication yes' >> config
      cat > ssh <<END
      #!/bin/sh
      case "\\$*" in *\\$REJECTED*) exit 255;; esac
      '$(command -v ssh)' -F '$PWD/config' -G "\\$@" > '$PWD/settings'
      END
      chmod +x ssh
      run() { rm -f settings; PATH=$PWD:$PATH REJECTED=$1 "$0" --ssh 127.0.0.1 --endpoints 127.0.0.1:1 get a; }
      run nothing; grep -c 'forkafterauthentication yes' settings
      run Fork; grep -c '^hostname 127.0.0.1' settings
      """
    let folder = TemporaryFolder()
    let output = try await Program.run("sh", ["-c", script, Program.etch, folder.path])
    withExtendedLifetime(folder) { #expect(output.text == "0\n1\n", "\(output)") }
  }
}
