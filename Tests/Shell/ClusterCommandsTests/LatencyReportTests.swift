import Testing

@testable import ClusterCommands
@testable import EtcdShell
@testable import ShellOutput

@Suite("Latency reports")
struct LatencyReportTests {
  @Test("A percentile is the time within which that share of calls was answered")
  func shares() {
    let report = LatencyReport(.init(latencies: (1...1000).reversed().map { Double($0) / 1000 }, seconds: 1))
    #expect([500, 900, 990, 999, 1000].map(report.latency) == [0.5, 0.9, 0.99, 0.999, 1])
    #expect(LatencyReport(.init(latencies: [3])).latency(at: 500) == 3)
    #expect(LatencyReport(.init()).latency(at: 500) == 0)
  }

  @Test("The histogram counts every call once, from the fastest to the slowest")
  func histogram() {
    let bars = LatencyReport(.init(latencies: [0.001, 0.0011, 0.002, 0.0045, 0.03])).histogram
    #expect(bars.map(\.count) == [1, 2, 1, 0, 0, 1])
    #expect(abs(bars[0].limit - 0.001) < 1e-9 && abs(bars[5].limit - 0.05) < 1e-9)
  }

  @Test("The histogram's limits are round numbers")
  func limits() {
    let report = LatencyReport(.init(latencies: (0..<9).map { 1e-6 * Double(1 << (2 * $0)) }))
    #expect(
      report.histogram.map { Timing.text(.seconds($0.limit)) } == [
        "1 µs", "2 µs", "5 µs", "10 µs", "20 µs", "50 µs", "100 µs", "200 µs", "500 µs", "1.00 ms", "2.00 ms",
        "5.00 ms", "10.00 ms", "20.00 ms", "50.00 ms", "100.00 ms",
      ])
  }

  @Test("The histogram's bars have at most forty columns")
  func drawing() {
    let text = LatencyReport(.init(latencies: [0.001, 0.0015, 0.0015], seconds: 1)).text("puts", clients: 1)
    #expect(
      text == """
        3 puts in 1.00 s: 3 a second from 1 client
        half within 1.50 ms, 90% 1.50 ms, 99% 1.50 ms, 99.9% 1.50 ms, all 1.50 ms

          1.00 ms  ====================                           1
          2.00 ms  ========================================       2

        """)
  }
}
