// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import FoundationEssentials
package import StateStore

/// A machine's ticket before it is issued, which lacks only what its cloud can tell; see <doc:Clouds>.
///
/// It is issued just before the call that launches the machine, since only then its volumes have their IDs, and since it
/// is valid only for an hour. User-data stays readable, so its key for the store only reaches tickets. The machine's own
/// keys are sealed in the ticket.
package struct PendingTicket: Sendable {
    /// The script of the user-data, in the two parts between which the join document goes.
    package typealias Script = (head: String, tail: String)

    private let boot: BootConfig
    private let role: InstanceRole
    private let network: String
    /// The key for the store that goes into user-data.
    private let joinCredentials: [UInt8]
    private let keys: IssuedKeys
    private let signing: [SigningKey]
    private let script: Script
    private let store: any StateStore

    package init(
        boot: BootConfig,
        role: InstanceRole,
        network: String,
        joinCredentials: [UInt8],
        keys: IssuedKeys,
        signing: [SigningKey],
        script: Script,
        store: any StateStore
    ) {
        self.boot = boot
        self.role = role
        self.network = network
        self.joinCredentials = joinCredentials
        self.keys = keys
        self.signing = signing
        self.script = script
        self.store = store
    }

    /// Writes the ticket, which voids the machine's earlier ones, and returns the script that redeems it.
    package func issue(at placement: MachinePlacement, volumes: [AnnouncedVolume], now: Date) async throws -> String {
        var boot = boot
        boot.placement = placement
        var document = JoinDocument(
            boot: boot,
            role: role,
            volumes: volumes,
            credentials: Data(joinCredentials),
            expires: now + 3600
        )
        document.network = network
        try await JoinTicket(of: document, in: store).issue(keys)
        var signed = try document.signed(by: signing)
        while signed.last == UInt8(ascii: "\n") { signed.removeLast() }
        return script.head + String(decoding: signed, as: UTF8.self) + script.tail
    }
}
