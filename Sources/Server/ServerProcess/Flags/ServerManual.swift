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
      Serves etcd's gRPC API, its JSON gateway, health checks and metrics, and takes part in clusters with etcd 3.4 and 3.5. \
      It reads and writes etcd's data folders.

      It runs in the foreground and logs to standard error. SIGTERM and SIGINT shut it down gracefully; a second signal \
      ends it at once. As a service of systemd (Type=notify) it reports when it is ready.

      Started under the name etcd, the program takes these flags without the word serve.
      """)
    for section in FlagTable.sections {
      page.section("FLAGS: \(section.title.uppercased())")
      for flag in section.flags where flag.kind != .ignored {
        let names = flag.names.map { "--\($0)" }.joined(separator: ", ")
        page.item(names + (flag.standard.isEmpty ? "" : " (default \(flag.standard))"), flag.explanation)
      }
    }
    page.section("ENVIRONMENT")
    page.paragraphs(
      "Each flag is also a variable, such as ETCD_DATA_DIR for --data-dir. A flag overrides its variable.")
    page.section("EXIT STATUS")
    page.item("0", "The server was shut down.")
    page.item("1", "The server could not start.")
    page.item("2", "The command line was invalid.")
    page.section("SEE ALSO")
    page.paragraphs("etch(1)")
    return page.text
  }
}
