/// A function to keep in a task-local value. Optimised code of Swift 6.3 crashes when it binds a bare function there.
package final class Observer<Event>: Sendable {
  private let receive: @Sendable (Event) -> Void

  package init(_ receive: @escaping @Sendable (Event) -> Void) { self.receive = receive }

  package func callAsFunction(_ event: Event) { receive(event) }
}
