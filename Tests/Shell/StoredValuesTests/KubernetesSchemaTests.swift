import Testing

@testable import StoredValues

@Suite(.timeLimit(.minutes(5)))
struct KubernetesSchemaTests {
  @Test("The schema is in the order that the decoder relies on")
  func schemaOrder() {
    for fields in KubernetesSchema.messages {
      #expect(fields.map(\.layout.number) == Set(fields.map(\.layout.number)).sorted())
    }
  }
}
