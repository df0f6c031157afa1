// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
package import FoundationEssentials

/// How a worker whose certificates have ended gets one to join with; see <doc:0022-workers-that-return>.
///
/// - Shape: two JSON objects, each with `"format": 1`: the worker's request among its reports, and the sealed answer.
package struct CertificateRenewal: Sendable {
    /// It has no date, since whoever repeats it only has another answer sealed to the same machine.
    package struct Request: Codable, Sendable {
        private var format = 1
        let recipient: RecipientKey
        /// By the machine's renewal key.
        let signature: Data
        /// A certificate that the node has had, PEM.
        package let certificate: String
        /// The signature by that certificate's key.
        package let possession: Data

        init(recipient: RecipientKey, signature: Data, certificate: String, possession: Data) {
            (self.recipient, self.signature) = (recipient, signature)
            (self.certificate, self.possession) = (certificate, possession)
        }
    }

    private struct Answer: Codable {
        var format = 1
        let date: Date
        let certificate: SealedSecret
    }

    /// The least time between two answers to one machine, in seconds.
    private static let interval: TimeInterval = 3600

    private let store: any StateStore
    private let places: (request: StoreKey, answer: StoreKey)

    package init(of instance: String, in store: any StateStore, layout: ClusterLayout) throws {
        self.store = store
        places = (try layout.certificateRequest(of: instance), try layout.renewedCertificate(of: instance))
    }

    /// What both signatures cover, so that they are useless for another recipient, machine or cluster.
    package func subject(of request: Request) -> [UInt8] { subject(for: request.recipient) }

    private func subject(for recipient: RecipientKey) -> [UInt8] {
        Array(places.request.description.utf8) + [0] + recipient.publicKey
    }

    /// Leaves a request; `prove` signs with the key of the certificate.
    package func ask(with key: ReaderKey, certificate: String, prove: ([UInt8]) throws -> [UInt8]) async throws {
        let subject = subject(for: key.recipient)
        let request = Request(
            recipient: key.recipient,
            signature: try key.renewalSigner.signature(for: subject),
            certificate: certificate,
            possession: Data(try prove(subject))
        )
        try await store.write(encodeForStore(request), to: places.request, when: .always)
    }

    /// The request, if the key with this ``ReaderKey/renewalIdentity`` has signed it.
    package func request(signedBy identity: String) async throws -> Request? {
        guard let request: Request = try await Self.decode(visible(places.request), at: places.request),
            let bytes = Data(base64Encoded: identity),
            let signer = try? Curve25519.Signing.PublicKey(rawRepresentation: bytes),
            signer.isValidSignature(request.signature, for: subject(of: request))
        else { return nil }
        return request
    }

    /// Seals a certificate and its key to the machine, unless any control plane has done so within the hour.
    package func grant(to request: Request, at now: Date, issue: () throws -> String) async throws {
        let former = try await visible(places.answer)
        let last: Answer? = try Self.decode(former, at: places.answer)
        // An answer that a wrong clock has dated must not hold up the next one.
        if let last, abs(now.timeIntervalSince(last.date)) < Self.interval { return }
        let sealed = try SealedSecret(Array(issue().utf8), at: places.answer, to: [request.recipient])
        do {
            let answer = try encodeForStore(Answer(date: now, certificate: sealed))
            try await store.write(answer, to: places.answer, when: former.map { .version($0.version) } ?? .absent)
        } catch StoreError.conflict {
            // Another control plane has answered.
        }
    }

    /// The last answer; anybody can seal one, so its certificate is still to be checked.
    package func answer(openedWith key: ReaderKey) async throws -> String? {
        let answer: Answer? = try await Self.decode(visible(places.answer), at: places.answer)
        return (try? answer?.certificate.open(at: places.answer, with: key)).map { String(decoding: $0, as: UTF8.self) }
    }

    /// S3 refuses to read a missing object for those who may not list it; no answer is replaced on that ground.
    private func visible(_ place: StoreKey) async throws -> StoredObject? {
        do { return try await store.read(place) } catch StoreError.refused { return nil }
    }

    private static func decode<Value: Decodable>(_ object: StoredObject?, at place: StoreKey) throws -> Value? {
        guard let object else { return nil }
        try StoredFormat.check(object.bytes, of: place)
        return try? JSONDecoder().decodeBounded(Value.self, from: object.bytes)
    }
}

extension ReaderKey {
    fileprivate var renewalSigner: Curve25519.Signing.PrivateKey {
        get throws { try .init(rawRepresentation: derivedKey(for: "certificate requests")) }
    }

    /// The public key (Ed25519, in Base64) that verifies the requests of the machine whose renewal key this is.
    package var renewalIdentity: String {
        get throws { try renewalSigner.publicKey.rawRepresentation.base64EncodedString() }
    }
}
