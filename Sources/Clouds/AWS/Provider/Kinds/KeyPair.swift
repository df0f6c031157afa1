// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudObjects
import Clouds
import ClusterAPI
import Core
import FoundationEssentials

/// A public key for SSH, which cloud-init authorizes; it is named after the key, so another key is another object.
struct KeyPair: AWSObject, Linkable, Tagged {
    static let kind = "key-pair"
    static let terraformType = "aws_key_pair"
    static let cloudFormationType = "EC2::KeyPair"

    let name: String
    /// Empty if it was found.
    var publicKey = ""
    var tags: Tags
    var id = ""

    var attributes: [String: AttributeValue] { ["tags": tags.attribute] }

    /// As in kops, with the key's fingerprint.
    static func name(of credential: SSHCredential, _ names: AWSNames) -> String {
        names.keyPairPrefix + credential.fingerprint
    }

    static func all(in account: AWSAccount) async throws -> [Self] {
        try await account.client.tagged(account.names.cluster, "keySet", "DescribeKeyPairs")
            .map { Self(name: $0["keyName"], tags: Tags($0.tags), id: $0["keyPairId"]) }
            .filter { $0.name.hasPrefix(account.names.keyPairPrefix) }
    }

    func put(_ changed: Set<String>, over found: Self?, in account: AWSAccount) async throws {
        if let found { return try await account.retag(found.id, from: found.tags, to: tags) }
        let parameters: JSONValue = [
            "KeyName": .string(name), "PublicKeyMaterial": .string(Data(publicKey.utf8).base64EncodedString()),
        ]
        try await account.create("key-pair", "ImportKeyPair", parameters, tags: tags)
    }

    func remove(in account: AWSAccount) async throws {
        try await account.ec2("DeleteKeyPair", ["KeyName": .string(name)])
    }
}
