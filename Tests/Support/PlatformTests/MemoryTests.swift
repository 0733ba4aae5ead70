import Synchronization
import Testing

@testable import Platform

@Suite("Limits of memory") struct MemoryTests {
  @Test(
    "The limit of control groups is the smallest on the way to the root",
    arguments: [
      ("0::/", ["memory.max": "200"], 200),
      ("", ["memory.max": "200"], 200),
      ("0::/a.slice/b.service", ["a.slice/b.service/memory.max": "200", "a.slice/memory.max": "max"], 200),
      ("0::/a.slice/b.service", ["a.slice/b.service/memory.max": "300", "a.slice/memory.max": "200"], 200),
      ("0::/a.slice/b.service", ["a.slice/c.service/memory.max": "200"], .max),
      ("9:cpu:/x\n7:memory:/docker/4f\n0::/", ["memory/memory.limit_in_bytes": "200"], 200),
      ("7:cpu,memory:/a:b", ["memory/a:b/memory.limit_in_bytes": "200"], 200),
      ("9:cpu:/x\n7:memory:/", ["memory/x/memory.limit_in_bytes": "200"], .max),
    ])
  func controlGroups(groups: String, files: [String: String], limit: Int) {
    let found = ControlGroup.memoryLimit { path in
      path == "/proc/self/cgroup"
        ? groups + "\n" : files[String(path.trimmingPrefix("/sys/fs/cgroup/"))].map { $0 + "\n" }
    }
    #expect(found == limit)
  }

  @Test("A claim holds its room until it is released")
  func claims() {
    let budget = MemoryBudget(bytes: 160 << 20) { _ in 110 << 20 }
    var first = budget.claim(60 << 20)
    #expect(first != nil && budget.claim(60 << 20) == nil)
    first = nil
    #expect(budget.claim(100 << 20) != nil && budget.claim(101 << 20) == nil)
  }

  @Test("Responses that are too small to measure can't add up beyond the heap")
  func manySmallClaims() {
    let used = Atomic(100 << 20)
    let budget = MemoryBudget(bytes: 160 << 20) { _ in 160 << 20 - used.load(ordering: .relaxed) }
    for _ in 1...100 where budget.claim(1 << 20) != nil { used.add(1 << 20, ordering: .relaxed) }
    #expect(used.load(ordering: .relaxed) == 150 << 20 && budget.claim(MemoryBudget.smallBytes) != nil)
  }
}
