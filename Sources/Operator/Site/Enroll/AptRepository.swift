// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterState
import Core
import Foundation
import Machines

/// A signed repository with the package nodeup, as `make apt-repo` makes it.
package struct AptRepository: Sendable {
    let url: String
    private let key: [UInt8]
    /// apt tells the two formats of a key by the name of its file.
    private let isArmored: Bool

    /// The first byte of a public key in OpenPGP's old and new formats (RFC 4880, section 4.2).
    private static let publicKeyTags: Set<UInt8> = [0x98, 0x99, 0xC6]

    /// Checks the repository's URL, and the contents of the file with its public key.
    ///
    /// - Throws: ``CommandFailure``.
    package init(url: String, key: [UInt8]) throws {
        guard url.wholeMatch(of: /(https?:\/\/|file:\/)[-A-Za-z0-9._~%:\/+]+/) != nil else {
            throw CommandFailure(
                "--apt-repository: user-data cannot hold this URL",
                remedy: "use http://, https:// or file:/ without a password or a query, and encode other characters"
            )
        }
        isArmored = key.starts(with: "-----BEGIN PGP PUBLIC KEY BLOCK-----".utf8)
        guard isArmored || Self.publicKeyTags.contains(key.first ?? 0) else {
            throw CommandFailure(
                "--apt-key: this is not a public key of OpenPGP",
                remedy: "use the file kopslite.gpg of the repository"
            )
        }
        (self.url, self.key) = (url, key)
    }

    /// The cloud-config that installs nodeup from here, and then runs a script.
    func cloudConfig(running script: String) -> String {
        let values = [
            "KEY": Data(key).base64EncodedString(),
            "KEY_PATH": "/etc/apt/keyrings/kopslite.\(isArmored ? "asc" : "gpg")",
            "REPOSITORY": url, "SCRIPT": Data(script.utf8).base64EncodedString(), "VERSION": Release.version,
        ]
        return UserData.filling(PackageResources.cloud_config_yaml, with: values)
    }
}
