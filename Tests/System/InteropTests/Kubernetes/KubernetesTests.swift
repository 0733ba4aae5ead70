import Documents
import Foundation
import TestSupport
import Testing

@Suite("Kubernetes objects, judged by a real API server", .timeLimit(.minutes(20)))
struct KubernetesTests {
  @Test(
    "Objects are shown as by kubectl, edits are right or refused, and a namespace comes back", .needsKubernetes,
    .needsEtcd35, .needsOpenSSL)
  func story() async throws {
    // The server takes long to start, so all steps share one.
    let cluster = try await Cluster()
    try await cluster.compareAllKinds()
    try await cluster.search()
    try await cluster.showScaling()
    try await cluster.edit()
    try await cluster.refuseEdits()
    try await cluster.removeFinalizer()
    try await cluster.nameEncryptedValue()
    try await cluster.restoreNamespace()
  }

  @Test("Objects that no backup has come back after a compaction", .needsKubernetes, .needsEtcd35, .needsOpenSSL)
  func replayAfterCompaction() async throws {
    let server = try await KubernetesServer.start(flags: ["--etcd-compaction-interval=1s"])
    let folder = TemporaryFolder()
    let prefix = "/registry/configmaps/shop/"
    func contents() async throws -> String {
      try await server.kubectl("get", "-n", "shop", "configmaps", "-o", "yaml").replacing(
        /resourceVersion: .*/, with: "")
    }
    try #require(try await server.etcd.etch("snapshot", "save", folder.file("backup.db")).status == 0)
    try await server.kubectl("create", "namespace", "shop")
    for name in ["a", "b"] { try await server.kubectl("create", "-n", "shop", "configmap", name, "--from-literal=v=1") }
    try await server.kubectl("patch", "-n", "shop", "configmap/a", "-p", #"{"data": {"v": "patched"}}"#)
    let before = try await contents()
    try await server.kubectl("delete", "-n", "shop", "configmaps", "--all")
    try await eventually(every: .milliseconds(500)) {
      let log = try await server.etcd.etch("log", "--prefix", prefix)
      return log.status == 0 && log.text.isEmpty
    }
    #expect(try await !contents().contains("patched"))

    let replay = ["--from-snapshot", folder.file("backup.db"), "--replay", server.etcd.dataDirectory]
    let log = try await etch(replay + ["log", "--prefix", prefix])
    let deletion = try #require(log.text.firstMatch(of: /@(\d+) DELETE/).flatMap { Int($0.1) }, "\(log)")
    let exported = try await etch(replay + ["export", prefix, "--rev", "\(deletion - 1)"])
    let imported = try await server.etcd.etch("import", "-", input: exported.text)
    #expect(imported.status == 0, "\(exported) \(imported)")
    #expect(try await contents() == before)
  }
}

private struct Cluster {
  let server: KubernetesServer
  let folder = TemporaryFolder()
  let manifests: String

  static let widget = """
    apiVersion: example.com/v1
    kind: Widget
    metadata: {name: w, namespace: shop}
    spec: {color: red, version: "1.9", sizes: [-1, 70000, 5000000000, 1.5, 0.1], "on": true, none: {}}
    """

  init() async throws {
    server = try await KubernetesServer.start()
    let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "objects.yaml")
    try await server.kubectl("create", "-f", file.path)
    try await server.kubectl("wait", "--for=condition=established", "--timeout=5m", "crd/widgets.example.com")
    try await server.kubectl("create", "-f", "-", input: Self.widget)
    manifests = try folder.write(String(contentsOf: file, encoding: .utf8) + "---\n" + Self.widget, to: "all.yaml")
  }

  func etch(_ arguments: String..., sed: String? = nil, input: String = "") async throws -> Program.Output {
    var environment: [String: String] = [:]
    if let sed { environment["VISUAL"] = ScriptedEditor.command(sed: sed) }
    let output = try await Program.run(
      Program.etch, ["--endpoints", server.etcd.clientURL] + arguments, environment: environment,
      input: Array(input.utf8))
    if let kept = output.errorText.firstMatch(of: /your text is in (.+)/) { unlink(String(kept.1)) }
    return output
  }

  /// The objects of the manifests, without what the server adds when it reads them.
  func served() async throws -> [Document] {
    let list = try Document.all(inYAML: Array(await server.kubectl("get", "-f", manifests, "-o", "yaml").utf8))
    return try #require(list.first?["items"]?.items).compactMap { object in
      var object = object
      object["metadata"]?["resourceVersion"] = nil
      switch object["kind"]?.string {
      // It is stored in v1beta1, which isn't served.
      case "CustomResourceDefinition": return nil
      case "Job": object["metadata"]?["labels"] = nil
      case "PersistentVolumeClaim": object["status"]?["phase"] = nil
      case "StatefulSet":
        var claim = object["spec"]?["volumeClaimTemplates"]?.items?.first ?? .null
        (claim["apiVersion"], claim["kind"]) = (nil, nil)
        object["spec"]?["volumeClaimTemplates"] = .list([claim])
      default: break
      }
      return object
    }
  }

  func field(_ path: String, of object: String) async throws -> String {
    try await server.kubectl("get", "-n", "shop", object, "-o", "jsonpath={\(path)}")
  }

  func search() async throws {
    for directory in ["/registry/deployments/", "/registry/secrets/", "/registry/example.com/"] {
      let yaml = try await etch("get", "--prefix", directory, "-w", "yaml").text.replacing(/--- #.*\n/, with: "")
      for pattern in ["nginx", "creationTimestamp", "HVudGVyMj", "70000", "T[0-9:]{8}Z", #"\<(hunter|shop)\>"#] {
        let expected = try await Program.run("grep", ["-E", pattern], input: Array(yaml.utf8)).text
        let found = try await etch("grep", pattern, directory, "-w", "yaml").text
        #expect(found.replacing(/(?m)^[^:]*:(\(matches only.*\n)?/, with: "") == expected, "\(pattern) in \(directory)")
      }
    }
  }

  func compareAllKinds() async throws {
    var (expected, stored): ([Document], [Document]) = ([], [])
    // The server writes some objects a moment after they were created.
    try await eventually(orElse: "the objects keep changing") {
      expected = try await served()
      stored = try Document.all(inYAML: await etch("get", "--prefix", "/registry/", "-w", "yaml").stdout)
      return try await served().map(\.cbor) == expected.map(\.cbor)
    }
    #expect(Set(expected.map { $0["kind"]?.string }).count == 34)
    var texts: [String] = []
    for object in expected {
      let ours = try #require(stored.first { $0["metadata"]?["uid"]?.string == object["metadata"]?["uid"]?.string })
      texts.append(String(decoding: ours.yaml, as: UTF8.self))
      let isEqual = ours.sorted.cbor == object.sorted.cbor
      #expect(isEqual, "\(texts.last!)\nkubectl:\n\(String(decoding: object.sorted.yaml, as: UTF8.self))")
    }
    try await server.kubectl("replace", "--dry-run=server", "-f", "-", input: texts.joined(separator: "---\n"))

    let key = "/registry/deployments/shop/web"
    let lines = try await server.kubectl("get", "-n", "shop", "deployment/web", "-o", "yaml")
    #expect(try await etch("get", key, "-w", "yaml").text == lines.replacing(/\s\sresourceVersion: .*\n/, with: ""))
    #expect(try await etch("get", key, "--print-value-only").stdout.starts(with: "k8s\0".utf8))
    let widget = try await etch("get", "/registry/example.com/widgets/shop/w", "--print-value-only")
    #expect(widget.stdout.starts(with: Document.cborMark))

    try await server.kubectl("label", "node/n1", "spare=")
    #expect(try await etch("diff", "/registry/minions/n1", "-w", "yaml").text.contains("\n+    spare: \"\"\n"))
    #expect(try await etch("log", "/registry/minions/n1", "-w", "yaml").text.contains("\n    spare: \"\"\n"))
  }

  func edit() async throws {
    let edits: [(key: String, sed: String, object: String, field: String, value: String)] = [
      (
        "deployments/shop/web", "s/maxSurge: 25%/maxSurge: 1/", "deployment/web", ".spec.strategy.rollingUpdate",
        #"{"maxSurge":1,"maxUnavailable":"25%"}"#
      ),
      ("deployments/shop/web", "s/nginx:1.25/nginx:1.26 # was 1.25/", "deployment/web", "..image", "nginx:1.26"),
      ("deployments/shop/web", "s/^spec:/&\\\n  paused: yes/", "deployment/web", ".spec.paused", "true"),
      ("configmaps/shop/web", #"s/port: "8080"/port: "9090"/"#, "configmap/web", ".data.port", "9090"),
      ("configmaps/shop/web", #"s/a\\r\\nb/c\\r\\nd/"#, "configmap/web", ".data.dos", "c\r\nd\r\n"),
      ("secrets/shop/db", "s/password: .*/password: bmV3/", "secret/db", ".data.password", "bmV3"),
      ("services/specs/shop/web", "s/targetPort: 8080/targetPort: http/", "service/web", "..targetPort", "http"),
      (
        "leases/shop/web", "s/09:30:00.000120Z/12:00:00.5+02:00/", "lease/web", "..renewTime",
        "2024-05-17T10:00:00.500000Z"
      ),
      (
        "controllerrevisions/shop/log-1", "s/color: red/color: blue/", "controllerrevisions", "..data",
        #"{"spec":{"color":"blue","size":1.5}}"#
      ),
      (
        "example.com/widgets/shop/w", "s/color: red/color: green/", "widgets", "..spec",
        #"{"color":"green","none":{},"on":true,"sizes":[-1,70000,5000000000,1.5,0.1],"version":"1.9"}"#
      ),
      (
        "apiextensions.k8s.io/customresourcedefinitions/widgets.example.com", "s/^metadata:/&\\\n  labels: {v: 1.10}/",
        "crd/widgets.example.com", ".metadata.labels", #"{"v":"1.10"}"#
      ),
    ]
    for edit in edits {
      let output = try await etch("edit", "/registry/" + edit.key, "-w", "yaml", sed: edit.sed)
      #expect(output.status == 0, "\(output)")
      #expect(try await field(edit.field, of: edit.object) == edit.value, "\(edit.sed)")
    }
    try await server.kubectl("scale", "-n", "shop", "deployment/web", "--replicas=2")
    let managers = try await server.kubectl("get", "-n", "shop", "secret/db", "--show-managed-fields", "-o", "yaml")
    #expect(managers.contains("f:password"))
  }

  func showScaling() async throws {
    for count in ["2", "3", "0"] {
      try await server.kubectl("-n", "shop", "scale", "deployment/web", "--replicas", count)
    }
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: ["--endpoints", server.etcd.clientURL, "log", "/registry/deployments/shop/web"],
      environment: ["NO_COLOR": "1", "TERM": "xterm"])
    for line in ["new Deployment", "spec.replicas 0 → 2  by kubectl, ", "spec.replicas 2 → 3  by kubectl, "] {
      try terminal.wait(for: line, seconds: 120)
    }
  }

  func refuseEdits() async throws {
    for (key, sed, message) in [
      ("deployments/shop/web", #"s/maxSurge: 1/maxSurge: "1"/"#, "maxSurge takes a whole number without quotes"),
      ("secrets/shop/db", "s/password: .*/password: secret/", "data.password takes Base64"),
      ("controllerrevisions/shop/log-1", "s/color: blue/color: {a: b/", "did not find expected ',' or '}'"),
      ("example.com/widgets/shop/w", #"s/"1.9"/1.10/"#, "spec.version was a text, and is now a number"),
    ] {
      let output = try await etch("edit", "/registry/" + key, sed: sed)
      #expect(output.status == 1 && output.errorText.contains(message), "\(output)")
    }
  }

  func removeFinalizer() async throws {
    try await server.kubectl("delete", "pv/disk", "--wait=false")
    let found = try await etch("grep", "-l", "deletionTimestamp", "/registry/", "-w", "yaml")
    #expect(found.text.contains("persistentvolumes/disk\n"))
    let key = "/registry/persistentvolumes/disk"
    #expect(try await etch("edit", key, sed: "/^  deletion/d").status == 0)
    #expect(try await field(".metadata.deletionTimestamp", of: "pv/disk") == "")

    try await server.kubectl("delete", "-n", "shop", "pvc/data", "--wait=false")
    #expect(try await etch("edit", "/registry/persistentvolumeclaims/shop/data", sed: "/pvc-protection/d").status == 0)
    #expect(try await field(".metadata.finalizers", of: "pvc/data") == "")
    try await server.kubectl("delete", "-n", "shop", "pvc/data", "--wait=false")
    #expect(try await field(".items", of: "pvc") == "[]")
  }

  func nameEncryptedValue() async throws {
    try await server.kubectl("create", "-n", "shop", "serviceaccount", "web")
    let (key, name) = ("/registry/serviceaccounts/shop/web", "encrypted by Kubernetes (aescbc v1, key1)")
    #expect(try await etch("get", key, "-w", "yaml").text.hasPrefix("--- # \(name)\n"))
    #expect(try await etch("edit", key, sed: "s/a/b/").errorText.contains(name))
  }

  func restoreNamespace() async throws {
    let kinds = "configmaps,secrets,serviceaccounts,deployments,services,widgets,roles"
    func contents() async throws -> String {
      try await server.kubectl("get", "-n", "shop", kinds, "-o", "yaml").replacing(/resourceVersion: .*/, with: "")
    }
    let before = try await contents()
    let backup = folder.file("backup.db")
    try #require(try await etch("snapshot", "save", backup).status == 0)
    // The steps of the namespace controller.
    try await server.kubectl("delete", "namespace/shop", "--wait=false")
    try await server.kubectl("delete", "-n", "shop", kinds, "--all", "--wait=false")
    var namespace = try Document(json: Array(await server.kubectl("get", "namespace/shop", "-o", "json").utf8))
    namespace["spec"] = nil
    try await server.kubectl("replace", "--raw", "/api/v1/namespaces/shop/finalize", "-f", "-", input: namespace.json())
    #expect(try await server.kubectl("get", "namespace/shop", "--ignore-not-found") == "")

    let imported = try await etch(
      "import", backup, "/registry/namespaces/shop", "/registry/*/shop/", "/registry/*/*/shop/")
    #expect(imported.status == 0, "\(imported)")
    #expect(try await field(".status.phase", of: "namespace/shop") == "Active")
    #expect(try await contents() == before)
  }
}
