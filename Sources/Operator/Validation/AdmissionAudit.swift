// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterState
import Core
import NodeAPI
import StateStore

/// The part of a ``StoreAudit`` for the requests and answers by which autoscaled workers get their keys.
struct AdmissionAudit {
    let store: any StateStore
    let keyring: Keyring

    /// One line for each admission that somebody has meddled with.
    ///
    /// Those of workers that have reported decide nothing any more, and are read only for a check of the whole store.
    func findings(beside observation: ClusterObservation, isWhole: Bool) async throws -> [String] {
        let (layout, board) = (ClusterLayout(clusterName: keyring.cluster), observation.board)
        let launched = observation.machines.filter { $0.role == .node && !observation.kopsWorkers.contains($0.name) }
            .map(\.name)
        let admitted = Set(board.reports.filter { $0.role == .node }.map(\.instance))
        let listed = try await store.list(layout.admissions()).compactMap { $0.parts.last?.dropLast(".json".count) }
        let written = Set(listed.map(String.init).filter(DNSName.isLabel))
        var lines: [String] = []
        for instance in (isWhole ? written.union(admitted).union(launched) : written.subtracting(admitted)).sorted() {
            let state = try await Admission(of: instance, in: store, layout: layout)
                .state(by: keyring.authenticators(ofMachine: instance, isAdmitted: true))
            let key = try layout.admission(of: instance)
            if let fault = Self.fault(in: state, isAdmitted: admitted.contains(instance)) {
                lines.append("\(key) \(fault); check who can write to the store")
            } else if isWhole, state != .answered {
                // A request has no code, since the machine has no key yet.
                lines.append("\(key) has no keys for the machine yet; if that lasts, check who can write to the store")
            }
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
