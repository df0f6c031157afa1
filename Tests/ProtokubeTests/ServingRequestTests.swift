// SPDX-License-Identifier: Apache-2.0
import Core
import Crypto
import FoundationEssentials
import SwiftASN1
import Testing
import X509

@testable import Protokube

/// What somebody who owns the worker nodes-1, at 10.0.0.3, can get a serving certificate for.
@Suite struct ServingRequestTests {
    private static let own: [GeneralName] = [.dnsName("nodes-1"), address(3)]
    private static func address(_ last: UInt8) -> GeneralName { .ipAddress(.init(contentBytes: [10, 0, 0, last])) }

    /// A request with one extension for each list of names.
    private func pem(_ lists: [GeneralName]..., node: String = "nodes-1") throws -> String {
        let values = try lists.flatMap { names in
            try CertificateSigningRequest.Attribute(
                ExtensionRequest(extensions: .init { SubjectAlternativeNames(names) })
            ).values
        }
        return try CertificateSigningRequest(
            version: .v1,
            subject: DistinguishedName {
                OrganizationName("system:nodes")
                CommonName("system:node:\(node)")
            },
            privateKey: .init(P256.Signing.PrivateKey()),
            attributes: .init([.init(oid: .CSRAttributes.extensionRequest, values: values)]),
            signatureAlgorithm: .ecdsaWithSHA256
        ).serializeAsPEM().pemString + "\n"
    }

    private func verdict(_ pem: String, by user: String = "system:node:nodes-1") -> String? {
        let spec: JSONValue = [
            "signerName": .string(ServingRequest.signer), "username": .string(user),
            "request": .string(Data(pem.utf8).base64EncodedString()),
        ]
        return ServingRequest(["spec": spec])?.decided(for: "10.0.0.3")["status"]?["conditions"]?.array?[0]["type"]?
            .string
    }

    @Test func onlyItsOwnNameAndAddress() throws {
        #expect(verdict(try pem(Self.own)) == "Approved")
        #expect(verdict(try pem(Self.own), by: "system:serviceaccount:default:default") == nil)
        let api: [GeneralName] = [.dnsName("kubernetes")]
        let attempts = try [
            pem(Self.own, node: "nodes-2"), pem(Self.own + api), pem(Self.own + [Self.address(2)]),
            pem([.dnsName("nodes-1"), Self.address(2)]), pem(Self.own + [.rfc822Name("a@b")]), pem(Self.own, api),
            pem(api) + pem(Self.own), pem(Self.own) + pem(api), "",
        ]
        #expect(attempts.map { verdict($0) } == attempts.map { _ in "Denied" })
    }
}
