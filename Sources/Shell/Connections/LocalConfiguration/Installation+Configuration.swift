import GoText
import Diagnosis
import EtcdAPI

extension Installation {
  private static let tlsFlags = [
    "cert-file", "key-file", "trusted-ca-file", "peer-cert-file", "peer-key-file", "peer-trusted-ca-file",
  ]

  /// Describes the member that a file configures. Returns nil if the file configures only a client. Settings that
  /// can't be evaluated are skipped, because etch can connect without them.
  init?(_ values: ConfigurationValues, at location: ConfigurationLocation) {
    let file = values.file
    let memberFlags = ["listen-client-urls", "advertise-client-urls", "data-dir"]
    let configuresMember = file.unit != nil || memberFlags.contains { file[etcdFlag: $0] != nil }
    guard location.manager != nil || configuresMember else { return nil }
    self.init(location.manager ?? Self.manager(of: file, at: location))
    func urls(_ flag: String) -> [String] {
      ((try? values.endpoints(file[etcdFlag: flag])) ?? []).compactMap { try? EtcdURL($0).text }
    }
    root = values.root
    user = file.unit?.user
    settingsFile = Self.settingsFile(of: file, at: file.settingsPath ?? values.path)
    settings = file.flags.merging(file.flagsFromVariables) { flag, _ in flag }
    // Record the settings given as flags if the settings file holds variables, and otherwise those given as variables.
    let takesVariables = [.variables, .unitVariables].contains(settingsFile?.syntax)
    settingsInOtherSyntax = Set(takesVariables ? file.flags.keys : file.flagsFromVariables.keys)
    joinsExistingCluster = file[etcdFlag: "initial-cluster-state"] == "existing"
    isPodStopped = location.runningPath != nil
    forcesNewCluster = file[etcdFlag: "force-new-cluster"].flatMap(GoValue.bool) == true
    disablesGateway = file[etcdFlag: "enable-grpc-gateway"].flatMap(GoValue.bool) == false
    name = try? values.literal(file[etcdFlag: "name"])
    // Assume etcd's default name only for etch.service. Any other unit may run a wrapper script that passes --name.
    if file.unit?.name == ConfigurationLocation.etchUnit, settings["name"] == nil { name = "default" }
    // Leave the data directory unknown if the WAL is kept outside it, or if a relative path can't be resolved.
    if var path = file[etcdFlag: "data-dir"], file[etcdFlag: "wal-dir"] == nil {
      if !path.hasPrefix("/"), let unit = file.unit { path = "\(unit.workingDirectory)/\(path)" }
      if path.hasPrefix("/") { dataDirectory = try? values.hostPath(path) }
    }
    dataDirectoryProblem = file[etcdFlag: "data-dir"].flatMap(ConfigurationValues.substitutionProblem)
    peerURLs = urls("initial-advertise-peer-urls")
    listenURLs = ["listen-client-urls", "listen-peer-urls", "listen-metrics-urls"].flatMap(urls)
    let initialCluster = try? InitialCluster(values.literal(file[etcdFlag: "initial-cluster"]) ?? "")
    initialMembers = initialCluster?.initialMembers ?? []
    tlsFiles = Set(Self.tlsFlags.compactMap { try? values.hostPath(file[etcdFlag: $0]) }).sorted()
  }

  private static func settingsFile(of file: ConfigurationFile, at path: String) -> SettingsFile {
    if file.isYAML { return SettingsFile(path, .yaml) }
    if file.isPod { return SettingsFile(path, .manifest) }
    let isUnit = path.hasSuffix(".service") || path.contains(".service.d/")
    if file.flags["initial-cluster"] != nil { return SettingsFile(path, .flags, needsReload: isUnit) }
    return SettingsFile(path, isUnit ? .unitVariables : .variables, needsReload: isUnit)
  }

  private static func manager(of file: ConfigurationFile, at location: ConfigurationLocation) -> Manager {
    let path = location.runningPath ?? location.path
    let components = path.split(separator: "/")
    if let name = components.last, name.hasSuffix(".service") { return .systemd(unit: String(name)) }
    guard file.isPod else { return .plain }
    let isInManifestsDirectory = path.hasPrefix("/") && components.dropLast().last == "manifests"
    return .staticPod(manifest: isInManifestsDirectory ? path : nil)
  }
}
