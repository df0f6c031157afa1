// SPDX-License-Identifier: Apache-2.0
import Core

/// A release of etcd, as far as its flags differ.
public struct EtcdRelease: Sendable, Equatable {
    /// The minor version of etcd 3.
    public let minor: Int

    /// Parses a version such as `3.4.23`.
    ///
    /// - Throws: ``Failure`` `etcd-version-unsupported` (permanent) for anything but 3.4 to 3.7.
    public init(_ version: String) throws {
        guard let found = EtcdVersion(version), found.isSupported else {
            throw Failure(
                .permanent,
                code: "etcd-version-unsupported",
                "etcd \(version) is not supported: only 3.4 to 3.7 are",
                hint: "set the etcd cluster's version to one of these"
            )
        }
        minor = found.minor
    }

    /// The flags that only some releases have or need.
    ///
    /// - Before 3.6, etcd keeps ten times as much log by default, which could take more space than the database.
    /// - 3.4 still logs through capnslog by default.
    /// - 3.5 compares its data with its peers before it serves, because 3.5.0 to 3.5.2 could corrupt it; later that is
    ///   a feature gate.
    package var flags: [String] {
        switch minor {
        case 4: ["--snapshot-count=10000", "--logger=zap", "--log-outputs=stderr"]
        case 5:
            ["--snapshot-count=10000", "--log-outputs=stderr", "--experimental-initial-corrupt-check=true"]
        default: ["--log-outputs=stderr", "--feature-gates=InitialCorruptCheck=true"]
        }
    }
}
