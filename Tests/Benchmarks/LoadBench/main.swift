// Puts load on a server of etcd's API, and prints the result as JSON. The keys are numbered from 0.
//
//     LoadBench IP:PORT fill COUNT SIZE                      puts keys with values of SIZE bytes, many in a transaction
//     LoadBench IP:PORT fill-flat COUNT SIZE                 the same, all in one directory
//     LoadBench IP:PORT put KEYS COUNT CLIENTS WIDTH SIZE    random ones of KEYS; WIDTH calls in flight on each connection
//     LoadBench IP:PORT range|txn KEYS COUNT CLIENTS WIDTH   the same; the keys must exist
//     LoadBench IP:PORT renew LEASES COUNT CLIENTS           keeps leases alive, on a stream for each client
//     LoadBench IP:PORT watch WATCHERS KEYS PUTS WIDTH RATE  events of RATE puts a second; 0 for as many as possible
//     LoadBench IP:PORT idle WATCHERS                        opens watches, and keeps them until its input ends
//     LoadBench IP:PORT scan KEYS WIDTH PUTS                 counts reads of all KEYS, and times a watch's events meanwhile
//     LoadBench IP:PORT snapshot                             counts the bytes of a snapshot
//
// `figures.py` and `scaling.py` run it.
import Platform

let arguments = CommandLine.arguments.dropFirst()
let numbers = arguments.dropFirst(2).map { Int($0) ?? 0 }
guard let endpoint = arguments.first, let command = arguments.dropFirst().first else {
  fail("usage: LoadBench IP:PORT COMMAND NUMBER…")
}
let load = Load(endpoint: endpoint)

func value(size: Int) -> [UInt8] { [UInt8](repeating: UInt8(ascii: "v"), count: size) }

let offset = Int.random(in: 0..<10_000_000)

/// Keys in an order that looks random, and needs no system call as the system's generator does.
func scatteredKey(_ call: Int, of keys: Int) -> [UInt8] { Load.key((offset + call * 2_654_435_761) % keys) }

let (begun, cpuBefore) = (now(), now(CLOCK_PROCESS_CPUTIME_ID))
var times: [UInt64] = []
/// The count to report; nil for the number of `times`.
var count: Int?
switch (command, numbers.count) {
case ("fill", 2), ("fill-flat", 2):
  let (end, value) = (numbers[0], value(size: numbers[1]))
  let separator: Unicode.Scalar = command == "fill" ? "/" : "-"
  let batch = min(100, 15_000 / (value.count + 40))
  times = load.run("KV/Txn", (end + batch - 1) / batch, clients: 1, width: 32) { call in
    let keys = call * batch..<min((call + 1) * batch, end)
    return Messages.txn(keys.map { Messages.put(Load.key($0, separator: separator), value) })
  }
case ("put", 5):
  let value = value(size: numbers[4])
  times = load.run("KV/Put", numbers[1], clients: numbers[2], width: numbers[3]) {
    Messages.put(scatteredKey($0, of: numbers[0]), value)
  }
case ("range", 4):
  times = load.run(
    "KV/Range", numbers[1], clients: numbers[2], width: numbers[3],
    answered: { if Messages.number(4, in: $0) != 1 { fail("a key is missing") } },
    message: { Messages.range(scatteredKey($0, of: numbers[0])) })
case ("txn", 4):
  let value = value(size: 100)
  times = load.run(
    "KV/Txn", numbers[1], clients: numbers[2], width: numbers[3],
    answered: { if Messages.number(2, in: $0) != 1 { fail("a comparison failed") } },
    message: { Messages.update(scatteredKey($0, of: numbers[0]), value) })
case ("renew", 3):
  var leases: [Int] = []
  _ = load.run(
    "Lease/LeaseGrant", numbers[0], clients: 1, width: 10, answered: { leases.append(Messages.number(2, in: $0)!) },
    message: { _ in Messages.leaseGrant(seconds: 3600) })
  times = load.run(
    "Lease/LeaseKeepAlive", numbers[1], clients: numbers[2], width: 1, onOneStream: true,
    answered: { if Messages.number(3, in: $0) != 3600 { fail("a lease was not renewed") } },
    message: { Messages.leaseKeepAlive(leases[$0 % leases.count]) })
case ("watch", 5):
  times = load.watch(numbers[0], keys: numbers[1], puts: numbers[2], width: numbers[3], rate: numbers[4])
case ("idle", 1):
  let connections = load.openWatches(numbers[0], keys: numbers[0])
  SystemCalls.write("ready\n", to: 1)
  while readLine() != nil {}
  withExtendedLifetime(connections) {}
  exit(0)
case ("scan", 3):
  let scan = load.scan(keys: numbers[0], width: numbers[1], puts: numbers[2])
  (count, times) = (scan.reads, scan.delays)
case ("snapshot", 0):
  count = load.snapshot()
  times = [now() - begun]
default: fail("unknown command, or not its number of arguments")
}

let (cpu, seconds) = (Double(now(CLOCK_PROCESS_CPUTIME_ID) - cpuBefore) / 1e9, Double(now() - begun) / 1e9)
let ordered = times.sorted()
func milliseconds(_ share: Double) -> Double { Double(ordered[Int(Double(ordered.count - 1) * share)]) / 1e6 }
print(
  """
  {"count": \(count ?? times.count), "seconds": \(seconds), "cpu": \(cpu), "p99": \(milliseconds(0.99)), \
  "slowest": \(milliseconds(1))}
  """)
