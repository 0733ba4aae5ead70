import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellHelp
@testable import ShellCore
@testable import ShellLanguage

@Suite("Terms from the documentation of etcd and Kubernetes lead help to the right place")
struct HelpTermTests {
  // Each line has a term and the acceptable commands or pages for it, which are model-labelled.

  /// From headings in etcd 3.5's operations guide, developer guide, API pages and glossary (etcd-io/website).
  private static let etcdTerms = """
    Quickstart: getting-started
    Maintenance: clusters
    History compaction: compaction
    Auto compaction: compaction, serving
    Defragmentation: defrag
    Space quota: fix nospace
    Snapshot backup: snapshot save
    Transport security: access
    Client certificates: access
    TLS authentication: access
    Self-signed certificates: access, serving
    Disaster recovery: recovery
    Snapshotting the keyspace: snapshot save
    Status of a snapshot: snapshot status
    Restoring a cluster: snapshot restore, clusters
    Restoring from snapshot: snapshot restore
    Revision bump: snapshot restore
    Runtime reconfiguration: clusters
    Cluster size: clusters, member add
    Replace a failed machine: member replace, clusters
    Update a member: member update
    Advertise peer URLs: member update
    Remove a member: member remove
    Add a new member: member add
    Promoting a learner: member promote
    Failure modes: incidents
    Leader failure: incidents, fault-lab
    Majority failure: incidents
    Network partition: lab partition
    Monitoring: metrics
    Metrics endpoint: metrics
    Health check: health, endpoint health
    Prometheus: metrics
    Alerting: metrics
    Role-based access control: access
    Working with users: access, user add
    Working with roles: access, role add
    Enabling authentication: auth enable
    TLS Common Name: access
    Clustering: clusters
    DNS SRV records: context, contexts, serving, clusters
    Data corruption: incidents
    Hash check: endpoint hashkv, hashkv
    Replace member: member replace
    Configuration file: serving
    Logging: serving
    Write a key: put
    Read keys: get
    Past version of keys: time-travel, at, log
    Delete keys: del
    Watch key changes: watch
    Watch progress: watch
    Compacted revisions: compaction
    Grant leases: lease grant
    Revoke leases: lease revoke
    Keep leases alive: lease keep-alive
    Election: elect
    Key range: get
    Modification revision: txn, get
    Quorum: status
    Revision: time-travel
    Transaction: txn
    Watcher: watch
    Delete range: del
    API guarantees: promises
    Durability: promises
    Atomicity: txn
    Linearizability: get
    Tuning: serving
    """

  /// From headings in "Operating etcd clusters for Kubernetes" (kubernetes/website).
  private static let kubernetesTerms = """
    etcd clusters for Kubernetes: kubernetes
    Starting etcd clusters: clusters
    Multi-node etcd cluster: clusters
    Securing etcd clusters: access
    Securing communication: access
    Limiting access: access
    Replacing a failed etcd member: member replace, clusters
    Backing up an etcd cluster: snapshot save, clusters
    Built-in snapshot: snapshot save
    Scaling up etcd clusters: clusters, member add
    Upgrading and rolling back: clusters, member restart
    """

  private static let page = HelpPage(table: .standard)

  @Test("Every section of the manual can be read by itself", arguments: ManualPage.all.map(\.name))
  func sections(name: String) throws {
    let page = try #require(ManualPage.named(name))
    for heading in page.sections.dropFirst().map(\.heading) {
      let section = try #require(ManualPage.selected(by: [name, heading]), "\(heading)")
      #expect(SearchText(section.sections[0].heading).stems == SearchText(heading).stems)
      #expect(section.markdown.ranges(of: "\n## ").isEmpty)
    }
    #expect(ManualPage.selected(by: [name, "xylophone"]) == nil)
  }

  @Test(arguments: TestTier.sample([etcdTerms, kubernetesTerms].flatMap { $0.split(separator: "\n") }, every: 4))
  func firstThreeAnswers(line: Substring) throws {
    let parts = line.split(separator: ": ")
    let words = parts[0].lowercased().split(separator: " ").map { Word(String($0)) }
    let text = try Self.page.text(for: words)
    let answers = text.matches(of: /\n  help (.+?)\ \ /).prefix(3).map(\.1)
    #expect(!Set(parts[1].split(separator: ", ")).isDisjoint(with: answers), "\(text)")
  }
}
