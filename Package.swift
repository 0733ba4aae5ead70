// swift-tools-version: 6.2

import PackageDescription

let protobuf = Target.Dependency.product(name: "SwiftProtobuf", package: "swift-protobuf")
let nioCore = Target.Dependency.product(name: "NIOCore", package: "swift-nio")
let nioPosix = Target.Dependency.product(name: "NIOPosix", package: "swift-nio")
let nioHTTP1 = Target.Dependency.product(name: "NIOHTTP1", package: "swift-nio")
let nioTLS = Target.Dependency.product(name: "NIOTLS", package: "swift-nio")
let nioHPACK = Target.Dependency.product(name: "NIOHPACK", package: "swift-nio-http2")
let nioSSL = Target.Dependency.product(name: "NIOSSL", package: "swift-nio-ssl")
let crypto = Target.Dependency.product(name: "Crypto", package: "swift-crypto")
let cryptoExtras = Target.Dependency.product(name: "CryptoExtras", package: "swift-crypto")
let asn1 = Target.Dependency.product(name: "SwiftASN1", package: "swift-asn1")
let x509 = Target.Dependency.product(name: "X509", package: "swift-certificates")
let heap = Target.Dependency.product(name: "HeapModule", package: "swift-collections")
let yams = Target.Dependency.product(name: "Yams", package: "Yams")
let logging = Target.Dependency.product(name: "Logging", package: "swift-log")

let package = Package(
  name: "etch",
  platforms: [.macOS(.v15)],
  products: [.executable(name: "etch", targets: ["etch"])],
  dependencies: [
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.0"),
    .package(url: "https://github.com/apple/swift-nio-http2", from: "1.46.0"),
    // Pinned, because `CBoringSSL` uses its private copy of BoringSSL, which even a patch release may change.
    .package(url: "https://github.com/apple/swift-nio-ssl", exact: "2.37.6"),
    // Without its default traits, the package needs only FoundationEssentials, which makes the program start faster.
    .package(url: "https://github.com/apple/swift-protobuf", from: "1.39.0", traits: []),
    .package(url: "https://github.com/apple/swift-crypto", from: "4.5.0"),
    .package(url: "https://github.com/apple/swift-certificates", from: "1.21.0"),
    // Also needed by swift-crypto.
    .package(url: "https://github.com/apple/swift-asn1.git", from: "1.2.0"),
    // Also needed by swift-nio.
    .package(url: "https://github.com/apple/swift-collections.git", from: "1.1.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.13.0"),
    // Pinned, because `Documents` uses the C module of this package, which isn't a product.
    .package(url: "https://github.com/jpsim/Yams", exact: "6.2.2"),
  ],
  targets: [
    layer(
      "Support",
      .target(name: "CPlatform"),
      .target(name: "Platform", dependencies: ["CPlatform"]),
      .target(name: "Essentials"),
      .target(name: "ProtobufWire"),
      .target(name: "GoText"),
      .target(name: "JSONSyntax", dependencies: ["GoText"]),
      .target(name: "Documents", dependencies: ["Essentials", "GoText", "JSONSyntax", yams]),
      .target(name: "Metrics"),
      .target(name: "RegularExpressions"),
      .target(name: "Roff")
    ),
    layer(
      "Storage",
      .target(name: "DiskIO", dependencies: ["Platform", "CPlatform"]),
      .target(name: "WAL", dependencies: ["Platform", "GoText", "DiskIO", "ProtobufWire"]),
      .target(name: "BoltFile", dependencies: ["DiskIO", "Platform", crypto])
    ),
    layer(
      "Wire",
      .target(name: "EtcdAPI", dependencies: ["Essentials", "GoText", "ProtobufWire", protobuf], exclude: ["Protos"]),
      .target(
        name: "GRPCWire",
        dependencies: ["Platform", "GoText", nioCore, nioPosix, nioHTTP1, nioTLS, nioHPACK, nioSSL, protobuf]),
      .target(
        name: "CBoringSSL", dependencies: [nioSSL],
        linkerSettings: [
          .unsafeFlags(
            ["-Xlinker", "--wrap=_ZN4bssl13CNIOBoringSSL24ssl_cert_check_key_usageEPK6cbs_stNS0_15ssl_key_usage_tE"],
            .when(platforms: [.linux]))
        ]),
      .target(
        name: "TransportSecurity",
        dependencies: [
          "Essentials", "Platform", "GoText", "CBoringSSL", "GRPCWire", "EtcdAPI", "DiskIO", nioCore, nioPosix, nioSSL,
          asn1, x509, crypto, cryptoExtras, logging,
        ])
    ),
    layer(
      "State",
      .target(name: "MVCC", dependencies: ["Essentials", "Platform", "ProtobufWire"]),
      .target(name: "AccessControl", dependencies: ["Essentials", "EtcdAPI"]),
      .target(
        name: "EtcdState",
        dependencies: ["Essentials", "GoText", "MVCC", "AccessControl", "EtcdAPI", "ProtobufWire", heap])
    ),
    layer(
      "Consensus",
      .target(name: "Raft", dependencies: ["Essentials", "EtcdAPI"]),
      .target(name: "Replication", dependencies: ["Essentials", "Raft", "EtcdState", "EtcdAPI", protobuf])
    ),
    layer(
      "Server",
      .target(
        name: "EtcdServer",
        dependencies: [
          "Essentials", "Platform", "GoText", "Replication", "Raft", "EtcdState", "AccessControl", "MVCC", "EtcdAPI",
          "WAL", "BoltFile", "DiskIO", "ProtobufWire", "Metrics", asn1, crypto, cryptoExtras, logging, protobuf,
        ]),
      .target(
        name: "Recovery",
        dependencies: [
          "Essentials", "Platform", "GoText", "EtcdServer", "EtcdState", "MVCC", "EtcdAPI", "WAL", "BoltFile", "DiskIO",
        ]),
      .target(
        name: "PeerTransport",
        dependencies: [
          "Essentials", "Platform", "EtcdServer", "EtcdState", "TransportSecurity", "GRPCWire", "EtcdAPI", "DiskIO",
          "ProtobufWire", "Metrics", nioCore, nioPosix, nioHTTP1, nioTLS, nioSSL, logging, protobuf,
        ]),
      .target(
        name: "EtcdServices",
        dependencies: [
          "Essentials", "Platform", "GoText", "EtcdServer", "EtcdState", "TransportSecurity", "GRPCWire", "EtcdAPI",
          "JSONSyntax", "Metrics", "ProtobufWire", nioCore, nioPosix, nioSSL, logging, protobuf,
        ]),
      .target(
        name: "EmbeddedCluster",
        dependencies: ["EtcdServer", "EtcdState", "EtcdAPI", "DiskIO", "Platform", "Raft", logging, protobuf]),
      .target(
        name: "ServerProcess",
        dependencies: [
          "Essentials", "Platform", "GoText", "PeerTransport", "EtcdServices", "EtcdServer", "TransportSecurity",
          "EtcdAPI", "Documents", "GRPCWire", "DiskIO", "Metrics", "Roff", "EmbeddedCluster", nioCore, nioPosix, nioSSL,
          logging,
        ])
    ),
    layer(
      "Client",
      .target(name: "Keyspace", dependencies: ["Essentials", "Platform", "GoText", "EtcdAPI", protobuf]),
      .target(
        name: "EtcdClient",
        dependencies: [
          "CPlatform", "Essentials", "Platform", "GoText", "ProtobufWire", "TransportSecurity", "GRPCWire", "EtcdAPI",
          nioCore, nioPosix, nioHTTP1, nioSSL, protobuf,
        ]),
      .target(
        name: "Diagnosis",
        dependencies: [
          "Essentials", "Platform", "GoText", "ProtobufWire", "EtcdAPI", "TransportSecurity", "Keyspace", "EtcdClient",
        ])
    ),
    layer(
      "Shell",
      .systemLibrary(name: "CEditline"),
      .target(name: "LineEditing", dependencies: ["Platform", "DiskIO", "CEditline"]),
      .target(name: "ManualPages"),
      .target(
        name: "ShellLanguage", dependencies: ["Essentials", "GoText", "JSONSyntax", "EtcdAPI", "Platform"]),
      .target(name: "SystemShell", dependencies: ["GoText", "Platform", "ShellLanguage"]),
      .target(name: "ShellSyntax", dependencies: ["ShellLanguage", "SystemShell"]),
      .target(name: "Vocabulary", dependencies: ["ShellLanguage"]),
      .target(
        name: "StoredValues",
        dependencies: [
          "Platform", "Essentials", "GoText", "ProtobufWire", "Documents", "JSONSyntax", "EtcdAPI", "Keyspace",
          "ShellLanguage",
        ],
        exclude: ["Kubernetes/Generated/list-kubernetes-fields"]),
      .target(
        name: "ShellOutput",
        dependencies: [
          "Essentials", "GoText", "JSONSyntax", "ProtobufWire", "Documents", "EtcdAPI", "Keyspace", "ShellLanguage",
          "StoredValues", protobuf,
        ]),
      .target(
        name: "ShellTerminal",
        dependencies: ["Platform", "EtcdAPI", "LineEditing", "ShellLanguage", "ShellOutput", "Essentials"]),
      .target(
        name: "ShellFlags",
        dependencies: [
          "Platform", "Essentials", "GoText", "EtcdAPI", "Keyspace", "ShellLanguage", "ShellOutput", "Vocabulary",
        ]),
      .target(
        name: "ShellInput",
        dependencies: [
          "Platform", "Documents", "DiskIO", "BoltFile", "ShellLanguage", "ShellTerminal", "ShellSyntax", "Essentials",
          "EtcdAPI", "Keyspace", "ShellFlags", "StoredValues",
        ]),
      .target(
        name: "Connections",
        dependencies: [
          "Platform", "Essentials", "GoText", "Documents", "DiskIO", "EtcdAPI", "TransportSecurity", "Keyspace",
          "EtcdClient", "Diagnosis", "ShellLanguage", "ShellOutput", "ShellTerminal", "ShellInput", "ShellFlags",
        ]),
      .target(
        name: "KeyFileFormats",
        dependencies: [
          "Platform", "Essentials", "GoText", "JSONSyntax", "Documents", "DiskIO", "EtcdAPI", "Keyspace",
          "ShellLanguage", "ShellOutput", "ShellInput", "ShellFlags",
        ]),
      .target(
        name: "ShellCore",
        dependencies: [
          "Platform", "Essentials", "GoText", "DiskIO", "EtcdAPI", "Keyspace", "EtcdClient", "LineEditing", "Diagnosis",
          "ShellLanguage", "ShellOutput", "ShellTerminal", "StoredValues", "ShellInput", "ShellFlags", "Connections",
          "Vocabulary", "ShellSyntax", "SystemShell", "Documents", protobuf,
        ]),
      .target(
        name: "KeyCommands",
        dependencies: [
          "Essentials", "GoText", "DiskIO", "EtcdAPI", "Keyspace", "ShellLanguage", "ShellOutput", "ShellTerminal",
          "Platform", "JSONSyntax", "ShellCore", "Documents", "StoredValues", "ShellInput", "ShellFlags",
          "KeyFileFormats", "RegularExpressions", "ShellSyntax",
        ]),
      .target(
        name: "ClusterCommands",
        dependencies: [
          "Platform", "Essentials", "GoText", "DiskIO", "BoltFile", "EtcdAPI", "AccessControl", "Keyspace",
          "EtcdClient", "Diagnosis", "LineEditing", "ShellLanguage", "ShellOutput", "ShellTerminal", "ShellCore",
          "ShellInput", "ShellFlags", "Connections", "StoredValues", crypto,
        ]),
      .target(
        name: "Browse",
        dependencies: [
          "Essentials", "GoText", "EtcdAPI", "Keyspace", "LineEditing", "ShellLanguage", "ShellOutput", "ShellTerminal",
          "ShellCore", "ShellFlags", "StoredValues",
        ]),
      .target(
        name: "ShellHelp",
        dependencies: [
          "Platform", "Roff", "EtcdAPI", "ManualPages", "ShellLanguage", "ShellOutput", "ShellTerminal", "ShellFlags",
          "ShellCore", "Vocabulary",
        ]),
      .target(
        name: "Scripting",
        dependencies: [
          "ShellCore", "Connections", "Essentials", "EtcdAPI", "Keyspace", "LineEditing", "Platform", "ShellFlags",
          "ShellInput", "ShellLanguage", "ShellOutput", "ShellSyntax", "ShellTerminal", "SystemShell", "Vocabulary",
          protobuf,
        ]),
      .target(
        name: "ShellPrompt",
        dependencies: [
          "Platform", "Essentials", "GoText", "EtcdAPI", "Keyspace", "EtcdClient", "Diagnosis", "LineEditing",
          "ShellLanguage", "ShellOutput", "ShellTerminal", "ShellInput", "ShellFlags", "Connections", "ShellCore",
          "KeyCommands", "ShellHelp", "Vocabulary", "ShellSyntax", "SystemShell", "Scripting",
        ]),
      .target(
        name: "EtcdShell",
        dependencies: [
          "Platform", "Essentials", "GoText", "DiskIO", "EtcdAPI", "Keyspace", "LineEditing", "ShellLanguage",
          "ShellOutput", "ShellTerminal", "ShellCore", "KeyCommands", "ClusterCommands", "Browse", "EtcdClient",
          "ShellInput", "ShellFlags", "Connections", "ShellHelp", "ShellPrompt", "ShellSyntax", "SystemShell",
          "Scripting", "StoredValues",
        ])
    ),
    [
      .executableTarget(
        name: "etch",
        dependencies: [
          "Platform", "ShellCore", "ClusterCommands", "EtcdShell", "ServerProcess", "EmbeddedCluster", "EtcdServices",
          "EtcdServer", "EtcdAPI", "DiskIO", "ShellFlags", "Recovery", "ShellInput",
        ],
        // Otherwise 45,000 symbols are listed for other libraries, and every start reads them.
        linkerSettings: [
          .unsafeFlags(["-Xlinker", "--no-export-dynamic"], .when(platforms: [.linux], configuration: .release))
        ]),
      .executableTarget(name: "LoadBench", dependencies: ["Platform"], path: "Tests/Benchmarks/LoadBench"),
    ],
    tests(
      "Shared",
      // Separate from TestSupport, so that the simulation can be built without Swift Testing.
      .target(name: "DiskSimulation", dependencies: ["DiskIO"]),
      .target(name: "CTestLoader", publicHeadersPath: "."),
      .target(
        name: "TestSupport",
        dependencies: ["CTestLoader", "EtcdAPI", "DiskIO", "DiskSimulation", crypto, cryptoExtras, logging]),
      .testTarget(name: "TestSupportTests", dependencies: ["DiskIO", "TestSupport"]),
      // These three have no tests. They are test targets, because a release build of any other forbids `@testable`.
      .testTarget(
        name: "GRPCTestSupport", dependencies: ["GRPCWire", "TestSupport", nioCore, nioPosix, nioHPACK, nioSSL]),
      .testTarget(
        name: "ServerTestSupport",
        dependencies: [
          "DiskIO", "EtcdAPI", "GRPCWire", "TransportSecurity", "EtcdState", "EtcdServer", "Recovery", "PeerTransport",
          "EtcdServices", "EtcdClient", "TestSupport", protobuf, nioCore, nioPosix, nioSSL, crypto, cryptoExtras,
        ]),
      .testTarget(
        name: "ShellTestSupport",
        dependencies: [
          "ProtobufWire", "GoText", "Documents", "EtcdAPI", "EtcdServer", "Recovery", "EmbeddedCluster", "Keyspace",
          "EtcdClient", "LineEditing", "ShellLanguage", "StoredValues", "ShellOutput", "ShellTerminal", "ShellInput",
          "Connections", "ShellCore", "KeyCommands", "ShellHelp", "ShellPrompt", "EtcdShell", "TestSupport",
          "ShellSyntax", "Scripting", protobuf,
        ])
    ),
    tests(
      "Support",
      .testTarget(name: "PlatformTests", dependencies: ["Platform"]),
      .testTarget(name: "ProtobufWireTests", dependencies: ["ProtobufWire"]),
      .testTarget(name: "GoTextTests", dependencies: ["GoText"]),
      .testTarget(name: "DocumentsTests", dependencies: ["Documents", "JSONSyntax", "TestSupport", yams]),
      .testTarget(name: "MetricsTests", dependencies: ["Metrics"]),
      .testTarget(name: "RegularExpressionsTests", dependencies: ["ShellLanguage", "KeyCommands", "TestSupport"]),
      .testTarget(name: "RoffTests", dependencies: ["Roff"])
    ),
    tests(
      "Storage",
      .testTarget(name: "DiskIOTests", dependencies: ["DiskIO", "TestSupport"]),
      .testTarget(name: "WALTests", dependencies: ["WAL", "TestSupport", "Platform", "DiskIO"]),
      .testTarget(name: "BoltFileTests", dependencies: ["BoltFile", "TestSupport", "DiskIO"])
    ),
    tests(
      "Wire",
      .testTarget(name: "EtcdAPITests", dependencies: ["EtcdAPI", "EtcdServer", "TestSupport", protobuf]),
      .testTarget(
        name: "GRPCWireTests",
        dependencies: ["Platform", "GRPCWire", "TestSupport", "GRPCTestSupport", nioCore, nioPosix, nioSSL]),
      .testTarget(
        name: "TransportSecurityTests",
        dependencies: ["EtcdAPI", "TransportSecurity", "EtcdClient", "TestSupport", "ServerTestSupport", nioSSL])
    ),
    tests(
      "State",
      .testTarget(name: "MVCCTests", dependencies: ["MVCC", "TestSupport"]),
      .testTarget(name: "AccessControlTests", dependencies: ["AccessControl", "EtcdAPI", "TestSupport"]),
      .testTarget(name: "EtcdStateTests", dependencies: ["EtcdState", "EtcdAPI", "TestSupport"])
    ),
    tests(
      "Consensus",
      .testTarget(name: "RaftTests", dependencies: ["Raft", "EtcdAPI", "TestSupport"], exclude: ["Transcripts"]),
      .testTarget(
        name: "ReplicationTests", dependencies: ["Replication", "Raft", "EtcdAPI", "TestSupport"])
    ),
    tests(
      "Server",
      .testTarget(
        name: "EtcdServerTests",
        dependencies: [
          "ProtobufWire", "DiskIO", "WAL", "EtcdAPI", "MVCC", "EtcdState", "EtcdServer", "EtcdClient", "TestSupport",
          "Platform", "ServerTestSupport", protobuf, cryptoExtras,
        ]),
      .testTarget(
        name: "RecoveryTests",
        dependencies: [
          "DiskIO", "WAL", "EtcdAPI", "EtcdState", "EtcdServer", "Recovery", "TestSupport", "ServerTestSupport",
        ]),
      .testTarget(
        name: "PeerTransportTests",
        dependencies: [
          "EtcdAPI", "TransportSecurity", "EtcdServer", "PeerTransport", "TestSupport", "ServerTestSupport", nioCore,
          nioPosix, nioSSL,
        ]),
      .testTarget(
        name: "EtcdServicesTests",
        dependencies: [
          "etch", "JSONSyntax", "DiskIO", "EtcdAPI", "GRPCWire", "EtcdServer", "EtcdServices", "EtcdClient",
          "TestSupport", "ServerTestSupport", protobuf, nioCore, nioPosix,
        ]),
      .testTarget(
        name: "EmbeddedClusterTests",
        dependencies: ["EmbeddedCluster", "EtcdServer", "Recovery", "EtcdAPI", "DiskIO", "TestSupport"]),
      .testTarget(
        name: "ServerProcessTests",
        dependencies: [
          "etch", "Documents", "EtcdAPI", "EtcdServer", "ServerProcess", "TestSupport", "ServerTestSupport", logging,
        ], exclude: ["Released.txt"])
    ),
    tests(
      "Client",
      .testTarget(
        name: "KeyspaceTests",
        dependencies: [
          "etch", "EtcdAPI", "EtcdServer", "Keyspace", "ShellLanguage", "ShellFlags", "ShellCore", "ShellPrompt",
          "EtcdShell", "TestSupport", "ShellTestSupport", "ShellSyntax", "StoredValues", protobuf,
        ]),
      .testTarget(
        name: "EtcdClientTests",
        dependencies: [
          "etch", "EtcdAPI", "GRPCWire", "EtcdClient", "Keyspace", "TestSupport", "ServerTestSupport", nioCore,
          nioPosix,
        ]),
      .testTarget(name: "DiagnosisTests", dependencies: ["Diagnosis", "EtcdAPI", "EtcdClient", "TestSupport"])
    ),
    tests(
      "Shell",
      .executableTarget(name: "LineEditingDemo", dependencies: ["LineEditing"]),
      .testTarget(
        name: "LineEditingTests",
        dependencies: ["Platform", "LineEditing", "LineEditingDemo", "CEditline", "TestSupport"]),
      .testTarget(
        name: "ShellLanguageTests", dependencies: ["ShellLanguage", "Platform", "GoText", "TestSupport", "ShellSyntax"]),
      .testTarget(
        name: "ShellSyntaxTests",
        dependencies: ["TestSupport", "EtcdShell", "ShellCore", "ShellLanguage", "ShellSyntax", "SystemShell"]),
      .testTarget(name: "VocabularyTests", dependencies: ["ShellLanguage", "Vocabulary", "ShellCore", "EtcdShell"]),
      .testTarget(
        name: "StoredValuesTests",
        dependencies: [
          "Documents", "ShellLanguage", "StoredValues", "ShellOutput", "KeyCommands", "TestSupport", "ShellTestSupport",
        ]),
      .testTarget(
        name: "ShellOutputTests",
        dependencies: [
          "GoText", "Documents", "EtcdAPI", "ShellLanguage", "StoredValues", "ShellOutput", "TestSupport",
          "ShellSyntax",
        ]),
      .testTarget(
        name: "ShellTerminalTests",
        dependencies: [
          "etch", "EtcdServer", "ShellLanguage", "ShellOutput", "ShellTerminal", "ShellInput", "ShellCore", "EtcdShell",
          "TestSupport", "ShellTestSupport", "ShellSyntax", "Scripting",
        ]),
      .testTarget(name: "ShellInputTests", dependencies: ["etch", "ShellInput", "TestSupport"]),
      .testTarget(
        name: "ShellFlagsTests", dependencies: ["ShellLanguage", "ShellFlags", "ShellCore", "EtcdShell", "ShellSyntax"]),
      .testTarget(
        name: "ConnectionsTests",
        dependencies: [
          "etch", "Documents", "EtcdAPI", "GRPCWire", "Keyspace", "Diagnosis", "ShellTerminal", "Connections",
          "ShellCore", "EtcdShell", "TestSupport", "ShellTestSupport", protobuf, nioCore, nioPosix,
        ]),
      .testTarget(
        name: "KeyFileFormatsTests",
        dependencies: [
          "etch", "Documents", "EtcdAPI", "EtcdServer", "Keyspace", "ShellLanguage", "ShellOutput", "ShellInput",
          "KeyFileFormats", "ShellCore", "KeyCommands", "EtcdShell", "TestSupport", "ShellTestSupport", protobuf,
        ]),
      .testTarget(
        name: "ShellCoreTests",
        dependencies: [
          "etch", "EtcdAPI", "EtcdServer", "EmbeddedCluster", "Keyspace", "Diagnosis", "ShellLanguage", "ShellOutput",
          "ShellTerminal", "ShellInput", "ShellFlags", "ShellCore", "ClusterCommands", "ShellPrompt", "EtcdShell",
          "TestSupport", "ShellTestSupport", "ShellSyntax", "SystemShell", "Scripting", protobuf,
        ], exclude: ["Secrets.tsv", "SecretsInDocuments.tsv"]),
      .testTarget(
        name: "KeyCommandsTests",
        dependencies: [
          "etch", "ProtobufWire", "Documents", "EtcdAPI", "EtcdServer", "Keyspace", "EtcdClient", "ShellLanguage",
          "StoredValues", "ShellOutput", "ShellInput", "ShellCore", "KeyCommands", "ClusterCommands", "EtcdShell",
          "TestSupport", "ShellTestSupport", "ShellSyntax", protobuf,
        ]),
      .testTarget(
        name: "ClusterCommandsTests",
        dependencies: [
          "etch", "EtcdAPI", "EtcdServer", "EmbeddedCluster", "Keyspace", "EtcdClient", "Diagnosis", "ShellLanguage",
          "ShellOutput", "ShellTerminal", "ShellCore", "ClusterCommands", "ShellPrompt", "EtcdShell", "TestSupport",
          "ShellTestSupport", "ShellSyntax", protobuf,
        ]),
      .testTarget(
        name: "BrowseTests",
        dependencies: [
          "etch", "EtcdAPI", "EtcdServer", "Keyspace", "LineEditing", "ShellLanguage", "ShellTerminal", "ShellCore",
          "KeyCommands", "Browse", "EtcdShell", "TestSupport", "ShellTestSupport",
        ]),
      .testTarget(
        name: "ShellHelpTests",
        dependencies: [
          "etch", "Diagnosis", "ShellLanguage", "Vocabulary", "ShellOutput", "ShellFlags", "ShellCore", "ShellHelp",
          "EtcdShell", "TestSupport", "ShellTestSupport",
        ]),
      .testTarget(
        name: "ShellPromptTests",
        dependencies: [
          "etch", "EtcdAPI", "EtcdServer", "Keyspace", "LineEditing", "ShellLanguage", "ShellOutput", "ShellCore",
          "ShellPrompt", "EtcdShell", "TestSupport", "ShellTestSupport", "ShellSyntax",
        ], exclude: ["Highlights.txt", "Hints.txt"]),
      .testTarget(
        name: "EtcdShellTests",
        dependencies: [
          "etch", "Platform", "EtcdAPI", "EtcdServer", "EmbeddedCluster", "Keyspace", "ShellLanguage", "ShellOutput",
          "ShellTerminal", "ShellInput", "ShellFlags", "Connections", "ShellCore", "ShellHelp", "ShellPrompt",
          "EtcdShell", "TestSupport", "ShellTestSupport", "ShellSyntax", "SystemShell", "Scripting", protobuf,
        ],
        exclude: [
          "BadInput.txt", "ClusterStories.txt", "CommandTable/Formats.txt", "CommandTable/Modes.txt",
          "Launch/IsolationStories.txt", "Launch/LaunchStories.txt", "Launch/RefusalStories.txt", "Released.txt",
          "Scripts/ChildProgramStories.txt",
          "Scripts/ScriptStories.txt", "Stories.txt", "TextRules.txt",
        ])
    ),
    tests(
      "System",
      .executableTarget(
        name: "Simulation", dependencies: ["EtcdServer", "EtcdState", "EtcdAPI", "DiskIO", "DiskSimulation"]),
      .testTarget(name: "SimulationTests", dependencies: ["Simulation", "EtcdServer", "EtcdAPI", "TestSupport"]),
      .testTarget(
        name: "EndToEndTests",
        dependencies: [
          "etch", "EtcdAPI", "GRPCWire", "EtcdServer", "EtcdClient", "ShellCore", "EtcdShell", "TestSupport",
          "ServerTestSupport", "ShellTestSupport", protobuf, nioCore, nioPosix,
        ], exclude: ["Released"])
    ),
  ].flatMap { $0 },
  swiftLanguageModes: [.v6]
)

// The tests against other programs. Plain `swift test` leaves them out, so that it runs the same tests on every machine.
let interopTests = Target.testTarget(
  name: "InteropTests",
  dependencies: [
    "etch", "Platform", "Documents", "DiskIO", "BoltFile", "EtcdAPI", "GRPCWire", "TransportSecurity", "AccessControl",
    "EtcdState", "EtcdServer", "PeerTransport", "EtcdServices", "Keyspace", "EtcdClient", "LineEditing",
    "ShellLanguage", "ShellTerminal", "Connections", "ShellCore", "ShellHelp", "ShellPrompt", "EtcdShell",
    "TestSupport", "GRPCTestSupport", "ServerTestSupport", "ShellTestSupport", "ShellSyntax", protobuf, nioCore,
    nioPosix, nioSSL, x509,
  ],
  exclude: [
    "Kubernetes/objects.yaml",
    "ServerSessions/README.md", "ServerSessions/etcdctl", "ShellTranscripts/README.md",
    "ShellTranscripts/etcdctl", "ShellTranscripts/ours", "HTTPRequests.txt", "Tours",
    "Guides/README.md",
    "Guides/hazards", "Guides/stories", "Guides/tell", "Incidents/incidents.py", "Incidents/judge.py",
    "Incidents/matrix.py", "Incidents/sound.py", "Incidents/stage.py", "Incidents/troubles.py", "Walks/walks.py",
    "SSH/control_plane.py", "SSH/scenarios.py", "Kubeadm", "BashScripts", "WaitMatrix", "Deployments",
  ])
switch Context.environment["ETCH_TEST_TIER"] ?? "" {
case "", "everyday": break
case "merge", "release": package.targets += tests("System", interopTests)
case let tier: fatalError("ETCH_TEST_TIER is '\(tier)'; use everyday, merge or release")
}

// The compiler reads a whole module again for each batch of 25 files. It still makes at least one batch per core.
let largeBatches = SwiftSetting.unsafeFlags(["-driver-batch-size-limit", "100"], .when(configuration: .debug))
for target in package.targets where target.type != .system {
  target.swiftSettings = (target.swiftSettings ?? []) + [largeBatches]
}

/// The modules in one folder of `Sources`, listed from the bottom layer up: a module may import only those above it in this
/// file.
func layer(_ name: String, _ modules: Target...) -> [Target] {
  for module in modules {
    module.path = "Sources/\(name)/\(module.name)"
    if module.type == .regular { module.swiftSettings = optimisations(of: module.name) }
  }
  return modules
}

/// Only release builds leave out checks, so that the tests keep them all.
func optimisations(of module: String) -> [SwiftSetting] {
  // The program doesn't look for overlapping accesses to a variable. In debug builds, the tests do. By
  // Tests/Benchmarks/instructions.py, a piped put then takes 48,300 instructions instead of 50,500.
  var flags = ["-enforce-exclusivity=unchecked"]
  // Its generic types are used with types of the server, for which the compiler can then optimise them.
  if module == "Replication" { flags.append("-cross-module-optimization") }
  var settings: [SwiftSetting] = [.unsafeFlags(flags, .when(configuration: .release))]
  // These small modules work byte by byte. Unoptimised, they slow down most tests, and take seconds to hash a password.
  let optimisedInDebug = ["AccessControl", "BoltFile", "DiskIO", "Metrics", "MVCC", "ShellLanguage", "WAL"]
  if optimisedInDebug.contains(module) {
    settings.append(.unsafeFlags(["-O", "-assert-config", "Debug"], .when(configuration: .debug)))
  }
  return settings
}

/// The targets in one folder of `Tests`.
func tests(_ folder: String, _ targets: Target...) -> [Target] {
  for target in targets { target.path = "Tests/\(folder)/\(target.name)" }
  return targets
}
