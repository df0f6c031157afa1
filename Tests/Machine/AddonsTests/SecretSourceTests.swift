// SPDX-License-Identifier: Apache-2.0
import Addons
import Core
import FoundationEssentials
import PKI
import Testing

struct SecretSourceTests {
    private let start = Date(timeIntervalSince1970: 1_700_000_000)

    private func object(_ kind: JSONValue, _ annotation: String, _ value: JSONValue) -> JSONValue {
        ["kind": kind, "metadata": ["name": "a", "namespace": "b", "annotations": .object([annotation: value])]]
    }

    private func source(_ authority: Keyset? = nil) -> SecretSource {
        SecretSource(secrets: ["token": [0xFF, 0], "ca": [0x61]], authority: authority, dnsDomain: "cluster.local")
    }

    @Test func aSecretIsFilledFromSealedOnes() throws {
        let secret = object("Secret", SecretSource.sealedAnnotation, "key=token, ca")
        #expect(try source().completing(secret, live: .none, now: start)["data"] == ["key": "/wA=", "ca": "YQ=="])
        #expect(throws: AddonError.transient("the secret new has not reached this machine")) {
            try source().completing(object("Secret", SecretSource.sealedAnnotation, "new"), live: .none, now: start)
        }
    }

    @Test func aCertificateIsKeptUntilItIsOldOrItsAuthorityChanges() throws {
        let (authority, other) = try (
            KeysetGenerator.certificateAuthority(name: "a", commonName: "a", now: start),
            KeysetGenerator.certificateAuthority(name: "a", commonName: "a", now: start)
        )
        let secret = object("Secret", SecretSource.serviceAnnotation, "hook")
        let first = try source(authority).completing(secret, live: .none, now: start)
        let pem = String(
            decoding: try #require(Data(base64Encoded: first["data"]?["tls.crt"]?.string ?? "")),
            as: UTF8.self
        )
        let certificate = try CertificateInspector.inspect(pem: pem)
        #expect(certificate.dnsNames == ["hook.b.svc", "hook.b.svc.cluster.local"] && certificate.usages == [.server])
        #expect(try source(authority).completing(secret, live: first, now: start + 200 * 86400) == first)
        #expect(try source(authority).completing(secret, live: first, now: start + 250 * 86400) != first)
        #expect(try source(other).completing(secret, live: first, now: start) != first)
        var webhook = object("ValidatingWebhookConfiguration", SecretSource.authorityAnnotation, "true")
        webhook["webhooks"] = [["clientConfig": [:]]]
        let trusting = try source(authority).completing(webhook, live: .none, now: start)
        #expect(trusting["webhooks"]?[0]?["clientConfig"]?["caBundle"] == first["data"]?["ca.crt"])
    }
}
