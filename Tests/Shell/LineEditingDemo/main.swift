import Dispatch
import LineEditing
import Synchronization

#if canImport(Glibc)
  import Glibc
#else
  import Darwin
#endif

// A small program with a prompt, for tests. It prints each line that it reads; some commands do more:
//
//   tick N        prints N lines from another task, one per millisecond, above the line being edited
//   wait          runs until Ctrl-C
//   turn          changes the prompt while the next line is edited
//   secret        reads a word without echo
//   offer         begins the next line with a text
//   exit          calls exit() while the next line is edited
//   quit          ends
//
// The text after a quote is green. Ctrl-X Ctrl-E doubles the line, and enters it unless it contains "keep".

let commands = [
  ("get", "read keys"), ("grep", "search values"), ("put", "write a key"), ("quit", "leave"),
]
let names = ["größe", "grünkohl", "日本", "日本語"]

let pods = ["pod/api-web", "pod/db", "pod/hung", "pod/Web-1"].map { name in
  Completion.Candidate(insertion: name, display: String(name.dropFirst(4))) {
    if name == "pod/hung" {
      try? await Task.sleep(for: .seconds(3600))
      editor.print("preview cancelled")
    }
    return "value of \(name)"
  }
}

func complete(_ line: String, _ cursor: Int) async -> Completion {
  let before = String(decoding: line.utf8.prefix(cursor), as: UTF8.self)
  let start = before.lastIndex(of: " ").map { before.index(after: $0) } ?? before.startIndex
  let word = String(before[start...])
  let offset = before[..<start].utf8.count
  let candidates: [Completion.Candidate]
  if offset == 0 {
    candidates = commands.map { Completion.Candidate(insertion: $0.0, description: $0.1) }
  } else if word.hasPrefix("slow") {
    try? await Task.sleep(for: .milliseconds(300))
    candidates = [Completion.Candidate(insertion: "slowly")]
  } else if word.hasPrefix("late") {
    // The search goes on until the test creates the file.
    try? await Task.sleep(for: .milliseconds(20))
    let isWhole = value("DEMO_LATE").map { access($0, F_OK) == 0 } ?? false
    let late = (isWhole ? ["late-one", "late-only"] : ["late-one"]).map { Completion.Candidate(insertion: $0) }
    return Completion(replacing: offset..<cursor, candidates: late, isPartial: !isWhole)
  } else if word.hasPrefix("refused") {
    return Completion(replacing: offset..<cursor, candidates: [], failure: "permission denied")
  } else if word.hasPrefix("some") {
    return Completion(replacing: offset..<cursor, candidates: [.init(insertion: "something")], note: "search stopped")
  } else if word == "web" {
    return Completion(replacing: offset..<cursor, candidates: [pods[0], pods[3]])
  } else if word.hasPrefix("pod/") {
    let part = word.dropFirst(4)
    let matching = pods.filter { part.isEmpty || $0.display.lowercased().contains(part) }
    return Completion(replacing: offset..<cursor, candidates: matching)
  } else if word.hasPrefix("item") {
    // Stands for a server that has stopped responding.
    if word == value("DEMO_HANG") { try? await Task.sleep(for: .seconds(3600)) }
    candidates = (0..<500).map { Completion.Candidate(insertion: "item-\($0)") }
  } else if word.hasPrefix("/") {
    candidates = ["/app/", "/boot/"].map { Completion.Candidate(insertion: $0, isWhole: false) }
  } else {
    candidates = names.map { Completion.Candidate(insertion: $0) }
  }
  return Completion(replacing: offset..<cursor, candidates: candidates.filter { $0.insertion.hasPrefix(word) })
}

func value(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

let interrupts = InterruptSource()
var configuration = LineEditor.Configuration(programName: "demo")
configuration.historyFile = value("DEMO_HISTORY")
configuration.isSecret = { $0.hasPrefix("login ") }
configuration.isIncomplete = { $0.hasSuffix("\\") }
configuration.completer = complete
configuration.highlighter = { line in
  line.utf8.firstIndex(of: UInt8(ascii: "'")).map { quote in
    [Highlight(line.utf8.distance(from: line.startIndex, to: quote)..<line.utf8.count, "32")]
  } ?? []
}
configuration.hinter = { $0 == "put " ? "KEY VALUE" : nil }

let editor: LineEditor
do {
  editor = try LineEditor(configuration)
} catch {
  print(error)
  exit(2)
}
let promptText = Mutex(value("DEMO_PROMPT") ?? "\u{1b}[32mdemo\u{1b}[0m> ")
let rightText = value("DEMO_RIGHT") ?? ""

var start: LineStart?
reading: while true {
  let input = await editor.readLine(
    prompt: Prompt(promptText.withLock { $0 }, rightText: rightText, continuation: "...> ", isForCommand: true),
    start: start)
  start = nil
  switch input {
  case .editor(let line): start = LineStart(line + line, isEntered: !line.contains("keep"))
  case .endOfFile:
    editor.print("end of file")
    break reading
  case .interrupted:
    editor.print("interrupted")
  case .line(let line):
    let words = line.split(separator: " ")
    switch words.first {
    case "quit": break reading
    case "offer": start = .offer("put offered")
    case "exit":
      Task.detached {
        try? await Task.sleep(for: .milliseconds(100))
        exit(3)
      }
    case "tick":
      let count = max(1, Int(words.dropFirst().first ?? "1") ?? 1)
      Task.detached {
        for number in 1...count {
          try? await Task.sleep(for: .milliseconds(1))
          editor.print("tick \(number)")
        }
      }
    case "turn":
      Task.detached {
        try? await Task.sleep(for: .milliseconds(100))
        promptText.withLock { $0 = "turned> " }
        editor.promptChanged()
      }
    case "wait":
      let (stream, continuation) = AsyncStream.makeStream(of: Void.self)
      await interrupts.handling {
        continuation.finish()
      } _: {
        editor.print("waiting")
        for await _ in stream {}
      }
      editor.print("wait cancelled")
    case "secret":
      let secret = await editor.readSecret(prompt: "password: ")
      editor.print("secret \(secret.map { "has \($0.count) characters" } ?? "was not given")")
    default: editor.print("read \(line.debugDescription)")
    }
  }
}
await editor.close()
