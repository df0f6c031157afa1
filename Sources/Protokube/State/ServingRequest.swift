// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import PKI

/// A node's pending request for kubelet's serving certificate.
///
/// - Source: "Certificate Signing Requests" in Kubernetes' documentation. The signer checks usages, but not names: a
///   worker could ask for those of the API server.
struct ServingRequest: Sendable {
    static let collection = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
    static let signer = "kubernetes.io/kubelet-serving"
    private static let nodePrefix = "system:node:"

    /// The node that the API server has authenticated.
    let machine: String
    private let object: JSONValue

    /// Returns `nil` for any other request, and for one that has been decided.
    init?(_ object: JSONValue) {
        guard object["spec"]?["signerName"]?.string == Self.signer,
            (object["status"]?["conditions"]?.array ?? []).isEmpty,
            let user = object["spec"]?["username"]?.string, user.hasPrefix(Self.nodePrefix)
        else { return nil }
        machine = String(user.dropFirst(Self.nodePrefix.count))
        self.object = object
    }

    /// Whether it asks for nothing but the machine's own name and address.
    func isOnly(for address: String) -> Bool {
        guard let pem = Data(base64Encoded: object["spec"]?["request"]?.string ?? ""),
            let request = try? CertificateRequest(pem: String(decoding: pem, as: UTF8.self))
        else { return false }
        return request.subject == "CN=\(Self.nodePrefix)\(machine),O=system:nodes"
            && request.alternativeNames.sorted() == ["DNS:\(machine)", "IP:\(address)"]
    }

    /// The request with its approval or denial.
    func decided(for address: String) -> JSONValue {
        let condition: JSONValue = [
            "type": isOnly(for: address) ? "Approved" : "Denied", "status": "True", "reason": "MachineAddress",
            "message": .string("protokube approves only the name \(machine) with the address \(address)"),
        ]
        var object = object
        (object["apiVersion"], object["kind"]) = ("certificates.k8s.io/v1", "CertificateSigningRequest")
        object["status"] = ["conditions": [condition]]
        return object
    }
}
