// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// How a worker that nobody has announced gets its keys from the control plane; see <doc:0020-autoscaled-machines>.
///
/// - Shape: JSON, `<cluster>/admission/<instance>.json`: first `{"request": …}`, which `{"keys": …}` then replaces.
package struct Admission: Sendable {
    /// A public key, and the cloud's proof that it is the machine's.
    package struct Request: Codable, Sendable {
        package let recipient: RecipientKey
        package let proof: [String: String]

        package init(recipient: RecipientKey, proof: [String: String]) {
            self.recipient = recipient
            self.proof = proof
        }
    }

    /// The keys of one machine.
    package struct Keys: Codable, Sendable, Equatable {
        package let reader: ReaderKey
        package var machine: MachineKey
    }

    private struct Document: Codable {
        var request: Request?
        var keys: SealedSecret?
    }

    private let store: any StateStore
    private let place: StoreKey

    package init(of instance: String, in store: any StateStore, layout: ClusterLayout) throws {
        self.store = store
        place = try layout.admission(of: instance)
    }

    /// What a proof has to cover, so that it is useless for another key, machine or cluster.
    package func subject(for recipient: RecipientKey) -> String {
        (Array(place.description.utf8) + [0] + recipient.publicKey).sha256
    }

    /// Asks for keys, in place of any earlier request.
    package func ask(_ request: Request) async throws { try await write(Document(request: request)) }

    /// The request, unless it is damaged or has been answered.
    package func request() async throws -> Request? { try await read()?.request }

    /// Answers a request whose proof has been verified.
    package func grant(_ keys: Keys, to request: Request) async throws {
        let sealed = try SealedSecret(encodeForStore(keys), at: place, to: [request.recipient])
        try await write(Document(keys: sealed))
    }

    /// The keys, once they have been sealed to this one.
    package func keys(openedWith key: ReaderKey) async throws -> Keys? {
        guard let sealed = try await read()?.keys, let bytes = try? sealed.open(at: place, with: key) else {
            return nil
        }
        return try? JSONDecoder().decode(Keys.self, from: Data(bytes))
    }

    private func read() async throws -> Document? {
        try await store.read(place).flatMap { try? JSONDecoder().decodeBounded(Document.self, from: $0.bytes) }
    }

    private func write(_ document: Document) async throws {
        try await store.write(encodeForStore(document), to: place, when: .always)
    }
}
