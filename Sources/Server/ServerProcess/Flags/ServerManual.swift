import Roff

/// The manual page etch-serve(8), written from the flag table.
struct ServerManual {
  let version: String

  var text: String {
    var page = ManPage("etch-serve", section: 8, source: "etch \(version)", summary: "an etcd server")
    page.section("SYNOPSIS")
    page.paragraphs("etch serve [flags]\n\netch serve --config-file FILE")
    page.section("DESCRIPTION")
    page.paragraphs(
      """
      etch serve provides etcd's gRPC API, JSON gateway, health checks and metrics. It can be a member of a cluster \
      with etcd 3.4 to 3.7, and it reads and writes etcd's data directories; `etch help compatibility` lists the limits.

      The server is meant for development, tests and evaluation, and has no record in production.

      The server runs in the foreground and logs to standard error. SIGTERM and SIGINT shut it down gracefully; a \
      second signal stops it immediately. When run as a systemd service (Type=notify), it reports when it is ready.

      If the program is invoked as etcd, for example through a symbolic link, it behaves like etch serve.
      """)
    for section in FlagTable.sections {
      page.section("FLAGS: \(section.title.uppercased())")
      for flag in section.flags where flag.kind != .obsolete {
        let names = flag.names.map { "--\($0)" }.joined(separator: ", ")
        page.item(names + (flag.defaultValue.isEmpty ? "" : " (default \(flag.defaultValue))"), flag.explanation)
      }
    }
    page.section("ENVIRONMENT")
    page.paragraphs(ServerHelp.environmentNote)
    page.section("EXIT STATUS")
    page.item("0", "The server was shut down.")
    page.item("1", "The server could not start.")
    page.item("2", "The command line was invalid.")
    page.section("SEE ALSO")
    page.paragraphs("etch(1)")
    return page.text
  }
}
