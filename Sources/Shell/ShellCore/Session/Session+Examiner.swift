import Diagnosis
import EtcdAPI

extension Session {
  /// Creates the ``Examiner`` that diagnoses this session's cluster, using `etcd` as its client.
  package func examiner(through etcd: any Etcd, metricsURLs: [String] = []) -> Examiner {
    let urls = metricsURLs.isEmpty ? connection.metricsURLs : metricsURLs
    var examiner = Examiner(etcd, lab: node.lab, logsIn: !node.isEmbedded && connection.user != nil, metricsURLs: urls)
    examiner.knowsOnlyOneMember = connection.knowsOnlyOneMember
    examiner.isAtPrompt = connection.isAtPrompt && !node.isEmbedded
    if !node.isEmbedded { examiner.host = connection.localHost(storedMembers: localNodes.storedMembers) }
    return examiner
  }

  /// The verdict of `status`, and its first reason.
  package func health(through etcd: any Etcd) async -> (verdict: String, reason: String) {
    let diagnosis = Diagnosis(await examiner(through: etcd).examine())
    return (diagnosis.verdict.rawValue, diagnosis.findings.first?.text ?? "")
  }
}
