/// Wraps a callback for use as a task-local value. Optimised Swift 6.3 builds crash on a bare task-local closure.
package final class Observer<Event>: Sendable {
  private let receive: @Sendable (Event) -> Void

  package init(_ receive: @escaping @Sendable (Event) -> Void) { self.receive = receive }

  package func callAsFunction(_ event: Event) { receive(event) }
}
