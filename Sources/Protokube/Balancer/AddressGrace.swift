// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials

/// Keeps a Service at an address for a while after the node or its pod has stopped being ready.
///
/// Both are unready for a moment when kubelet restarts. kube-proxy follows that within a second, but an address that has
/// been withdrawn stays closed until protokube and the API are back, which the same change may restart next.
struct AddressGrace {
    static let seconds: TimeInterval = 15

    /// Since when each address has not been ready, by Service.
    private var lapses: [String: [String: Date]] = [:]

    /// The verdicts, with the addresses that still have their grace.
    mutating func verdicts(
        of assignment: PortAssignment,
        for services: [BalancedService],
        at now: Date
    ) -> [String: PortAssignment.Verdict] {
        var verdicts = assignment.verdicts(for: services)
        let earlier = lapses
        lapses = [:]
        for service in services {
            guard case .served(var addresses)? = verdicts[service.name] else { continue }
            for address in assignment.candidates(for: service).map(\.address)
            where service.addresses.contains(address) && !addresses.contains(address) {
                let since = earlier[service.name]?[address] ?? now
                lapses[service.name, default: [:]][address] = since
                if abs(now.timeIntervalSince(since)) < Self.seconds { addresses.append(address) }
            }
            verdicts[service.name] = .served(at: addresses.sorted())
        }
        return verdicts
    }
}
