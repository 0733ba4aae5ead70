import Connections

struct LabRequest: SocketMessage {
  /// The command's name, flags and arguments.
  var words: [String]
  var timeout: Duration?
  var isTerminal: Bool
  var isColored: Bool
}

struct LabResponse: SocketMessage {
  struct Failure: Codable {
    var message: String
    var cause: String?
    var remedy: String?
    var status: Int32
  }

  var output: String
  var failure: Failure?
}
