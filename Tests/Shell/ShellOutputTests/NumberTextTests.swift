import GoText
import Testing

@testable import ShellOutput

@Suite("Numbers as text")
struct NumberTextTests {
  @Test(
    "A number is printed with a fixed number of decimals",
    arguments: [
      (0.0, "0.000000"), (0.0123456789, "0.012346"), (12.5, "12.500000"), (-0.5, "-0.500000"), (1e-9, "0.000000"),
    ])
  func decimals(value: Double, text: String) { #expect(decimal(value, places: 6) == text) }

  @Test(
    "Sizes are printed as by etcdctl",
    arguments: [
      (Int64(0), "0 B"), (9, "9 B"), (999, "999 B"), (1000, "1.0 kB"), (24576, "25 kB"), (24500, "24 kB"),
      (25500, "26 kB"), (20480, "20 kB"), (1_250_000, "1.3 MB"),
      (999_999, "1000 kB"), (2_147_483_648, "2.1 GB"),
    ])
  func sizes(bytes: Int64, expected: String) { #expect(sizeText(bytes) == expected) }
}
