// Searches for faults that make a cluster violate etcd's guarantees.
//
//     Simulation 0..<20000     prints all violations and their seeds
//     Simulation 4711          prints the log of one run
import Foundation

let arguments = CommandLine.arguments.dropFirst().flatMap { $0.split(separator: "..<").compactMap { UInt64($0) } }
guard let first = arguments.first, arguments.count <= 2 else { fatalError("usage: Simulation SEED | FIRST..<END") }

if arguments.count == 1 {
  let trial = Trial(seed: first, keepsLog: true)
  let violation = trial.run()
  for line in trial.world.logLines { print(line) }
  print(trial.summary, violation.map { "\($0)" } ?? "no violation", separator: "\n")
  if violation != nil { exit(1) }
} else {
  let begun = ContinuousClock.now
  var total = Trial.Summary()
  var broken = 0
  for seed in first..<arguments[1] {
    let trial = Trial(seed: seed)
    if let violation = trial.run() {
      broken += 1
      print("\(seed): \(violation)")
      fflush(nil)
    }
    total.add(trial.summary)
  }
  print(
    "\(arguments[1] - first) runs, \(broken) with violations, in \(ContinuousClock.now - begun)", total, separator: "\n"
  )
  if broken > 0 { exit(1) }
}
