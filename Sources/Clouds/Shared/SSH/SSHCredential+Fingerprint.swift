// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Crypto

extension SSHCredential {
    /// The fingerprint that `ssh-keygen -l -E md5` shows.
    package var fingerprint: String { Insecure.MD5.hash(data: keyBytes ?? []).map { [$0].hex }.joined(separator: ":") }
}
