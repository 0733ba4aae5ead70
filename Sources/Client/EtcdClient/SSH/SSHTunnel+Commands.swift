import EtcdAPI
import NIOCore
import Platform

extension SSHTunnel {
  package struct Output: Sendable {
    package var status: Int32
    package var output: [UInt8]
    package var errors: String
  }

  private static let commandTimeout = Duration.seconds(30)
  /// Separates a command's output from whatever the remote shell's startup files print.
  private static let outputMarker = "etch-output-follows"

  /// Runs a program on the SSH host, without input. Each word arrives as one argument.
  package func run(_ words: [String]) async throws(EtcdError) -> Output {
    let line = "echo \(Self.outputMarker); " + words.map(Self.quoted).joined(separator: " ")
    let loop = try RemoteEtcd.sharedExecutor().loop
    // Run on the event loop, so that the collector is added before any output arrives.
    let finished = loop.flatSubmit {
      self.openChannel(for: .command(line), on: loop, timeout: Self.commandTimeout).flatMap(Self.collectOutput)
    }
    do {
      var result = try await finished.getUnlessCancelled()
      guard let marker = result.output.firstRange(of: Array("\(Self.outputMarker)\n".utf8)) else {
        let response = SSHFailure.text((result.output + result.errors.utf8).prefix(500))
        throw SSHFailure.commandFailed("this account can't run commands" + (response.isEmpty ? "" : ": \(response)"))
      }
      result.output.removeSubrange(..<marker.upperBound)
      return result
    } catch {
      throw explain(error, as: "cannot run a command on \(destination) with ssh")
    }
  }

  /// Quotes for any login shell: within single quotes, fish interprets `\`, and csh interprets `!`.
  private static func quoted(_ word: String) -> String {
    let escaped = word.unicodeScalars.map { scalar -> String in
      guard scalar == "'" || scalar == "\\" || scalar == "!" else { return String(scalar) }
      // Close the quotes, escape the character with a backslash, and reopen them.
      return "'\\\(scalar)'"
    }
    return "'\(escaped.joined())'"
  }

  private static func collectOutput(of channel: any Channel) -> EventLoopFuture<Output> {
    let finished = channel.eventLoop.makePromise(of: Output.self)
    do {
      try channel.pipeline.syncOperations.addHandler(Collector(finished))
    } catch {
      finished.fail(error)
    }
    return finished.futureResult
      .failing(after: commandTimeout, with: SSHFailure.commandFailed("the command timed out"))
      .always { _ in channel.close(promise: nil) }
  }

  /// Collects a command's output and exit status. Only the first outcome completes the promise.
  private final class Collector: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let finished: EventLoopPromise<Output>
    private var output: [UInt8] = []
    private var errors = ByteBuffer()
    private var status: Int32?

    init(_ finished: EventLoopPromise<Output>) { self.finished = finished }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      output += unwrapInboundIn(data).readableBytesView
      if output.count > SizeLimit.standard.bytes {
        finished.fail(SSHFailure.commandFailed("the output is larger than \(SizeLimit.standard)"))
      }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
      switch event as? SSHChannelHandler.CommandEvent {
      case .errorOutput(let part) where errors.readableBytes < SizeLimit.small.bytes: errors.writeImmutableBuffer(part)
      case .exited(let status): self.status = Int32(clamping: status)
      default: break
      }
    }

    func channelInactive(context: ChannelHandlerContext) {
      guard let status else {
        return finished.fail(SSHFailure.commandFailed("the connection closed before the command finished"))
      }
      finished.succeed(Output(status: status, output: output, errors: String(buffer: errors)))
    }
  }
}
