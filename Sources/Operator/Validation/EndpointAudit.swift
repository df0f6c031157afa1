// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterState
import NodeAPI
import StateStore

/// The part of a ``StoreAudit`` for the addresses at which workers reach the API servers.
struct EndpointAudit {
    let cluster: String
    let repository: ClusterRepository

    /// One line for each record that is forged, outdated or missing.
    func findings(beside observation: ClusterObservation) async throws -> [String] {
        let layout = ClusterLayout(clusterName: cluster)
        let (key, update) = (try layout.endpoints(), "kopslite update cluster \(cluster) --yes")
        let endpoints: PublishedEndpoints
        do {
            endpoints = try await PublishedEndpoints(of: cluster, in: repository)
        } catch StoreError.corrupt {
            return ["\(key) is damaged; run \(update)"]
        }
        let (records, known) = (endpoints.records, try await endpoints.addresses.all())
        let enrolled = try await endpoints.addresses.hosts().filter { $0.role == .controlPlane }.map(\.name)
        let faults: [String] = try records.compactMap { machine, record in
            if endpoints.signed[machine] == nil {
                return
                    "\(key) has an address for \(machine) without a valid signature, which is ignored; if that lasts,"
                    + " check who can write to the store, delete the object, and run \(update)"
            }
            guard !known.isEmpty, known[machine] != record.address else { return nil }
            if enrolled == [machine] {
                return "\(machine) has not finished a change of its address from \(record.address); run kopslite init"
                    + " --address ADDRESS, as root on it and with the address that it is to have"
            }
            return
                "\(key) leads to \(record.address), but \(try layout.addresses()) has another address for \(machine);"
                + " delete the wrong one, and run \(update)"
        }
        let absent = observation.board.reports.filter { report in
            report.agent == "protokube" && report.phase == .converged && records[report.instance] == nil
                && observation.machines.contains { $0.name == report.instance && $0.role == .controlPlane }
        }
        return faults.sorted()
            + absent.map { "\(key) lacks \($0.instance), so it may be an older copy; that machine adds itself again" }
    }
}
