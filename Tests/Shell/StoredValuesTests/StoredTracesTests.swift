import TestSupport
import Testing

@testable import KeyCommands
@testable import ShellLanguage
@testable import ShellTestSupport
@testable import StoredValues

@Suite(.timeLimit(.minutes(5)))
struct StoredTracesTests {
  private var source = RandomObjects()

  @Test("No part of an object's YAML is ruled out by its stored bytes")
  mutating func tracesAreSafe() throws {
    for value in (0..<TestTier.count(everyday: 10, merge: 60)).flatMap({ _ in source.objects() }) {
      let yaml = try #require(KubernetesObject(value)).yaml()
      #expect(KubernetesObject.yaml(of: value) == yaml)
      for start in yaml.indices {
        let part = Array(yaml[start...].prefix(source.number(1...12)))
        try #require(
          StoredTraces(ofAny: [part])?.appear(in: value) != false, "\(String(decoding: part, as: UTF8.self))")
      }
    }
  }

  @Test(
    "A rare word needs no decoding",
    arguments: ["traefik", "image: traefik", "containers.*traefik", #"^.*(traefik|haproxy)\d+"#])
  mutating func tracesAreUseful(pattern: String) throws {
    let texts = try LinePattern([Word(pattern)]).requiredTexts
    #expect(StoredTraces(ofAny: texts)?.appear(in: source.objects()[0]) == false)
  }
}
