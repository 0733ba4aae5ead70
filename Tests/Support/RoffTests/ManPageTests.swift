import Roff
import Testing

@Suite struct ManPageTests {
  @Test("Text with troff's special characters is shown unchanged")
  func escapes() {
    var page = ManPage("etch-x", section: 8, source: "etch 1", summary: "does x")
    page.paragraphs(".TH is 'no' request\n.SH nor here\n\nnew\n  kept a\\nb")
    page.item("--flag=A|B", "takes `a`")
    page.example("^ ~\n\n.x")
    #expect(
      page.text == #"""
        .TH ETCH-X 8 "" "etch 1"
        .nh
        .ad l
        .SH "NAME"
        etch\-x \- does x
        .PP
        \&.TH is \(aqno\(aq request
        \&.SH nor here
        .PP
        .nf
        new
          kept a\enb
        .fi
        .TP
        .B \-\-flag=A|B
        takes \(gaa\(ga
        .PP
        .RS 4
        .nf
        \(ha \(ti

        \&.x
        .fi
        .RE

        """#)
  }
}
