import TestSupport
import Testing

@testable import ServerProcess

@Suite struct OddFlagTests {
  @Test("No odd character in a flag or variable crashes the server")
  func survives() {
    var odd = OddText(seed: TestSeed.make())
    let logger = LogLines().logger
    for flag in FlagTable.all {
      for sample in TestTier.sample(OddText.samples + [flag.defaultValue], every: 4, for: flag.name) {
        let text = odd.string(from: sample)
        var reader = FlagReader()
        _ = try? reader.read([odd.string(from: "--\(flag.name)=\(sample)")])
        _ = try? reader.read(["--\(flag.name)=\(text)"])
        var variables = FlagReader().values
        try? EnvironmentReader.read([flag.variable: text], into: &variables) { _, _, _ in }
        for values in [reader.values, variables] {
          guard let settings = try? ServerSettings(values) else { continue }
          _ = try? settings.bootstrap()
          _ = settings.nodeConfiguration(logger)
        }
      }
    }
  }
}
