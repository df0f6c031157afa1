// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import StateStore

/// The part of a ``StoreAudit`` for the requests and answers by which autoscaled workers get their keys.
struct AdmissionAudit {
    let store: any StateStore
    let keyring: Keyring

    /// One line for each admission that somebody has meddled with.
    ///
    /// Those of workers that have reported decide nothing any more, and are read only for a check of the whole store.
    func findings(beside board: StatusBoard, isWhole: Bool) async throws -> [String] {
        let layout = ClusterLayout(clusterName: keyring.cluster)
        let admitted = Set(board.reports.filter { $0.role == .node }.map(\.instance).filter(AWSNames.isInstanceID))
        let listed = try await store.list(layout.admissions()).compactMap { $0.parts.last?.dropLast(".json".count) }
        let written = Set(listed.map(String.init).filter(AWSNames.isInstanceID))
        var lines: [String] = []
        for instance in (isWhole ? written.union(admitted) : written.subtracting(admitted)).sorted() {
            let state = try await Admission(of: instance, in: store, layout: layout)
                .state(by: keyring.authenticators(ofMachine: instance))
            guard let fault = Self.fault(in: state, isAdmitted: admitted.contains(instance)) else { continue }
            lines.append("\(try layout.admission(of: instance)) \(fault); check who can write to the store")
        }
        return lines
    }

    private static func fault(in state: Admission.State, isAdmitted: Bool) -> String? {
        switch state {
        case .answered: nil
        case .missing: isAdmitted ? "is missing" : nil
        case .asked: isAdmitted ? "asks for keys that the machine already has" : nil
        case .contested: "had a forged answer, which the machine has refused"
        case .forged: "is neither a request nor the control plane's answer"
        }
    }
}
