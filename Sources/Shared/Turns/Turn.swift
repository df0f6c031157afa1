// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

/// The right to take one control plane out of service, for one purpose.
package struct Turn: Codable, Sendable, Equatable {
    package enum Purpose: String, Codable, Sendable, CaseIterable {
        case settings, apiServer, controllers, etcd, defragmentation, reboot, rollingUpdate, deletion
        /// One of a later release.
        case other

        package init(from decoder: any Decoder) throws {
            self = Self(rawValue: try decoder.singleValueContainer().decode(String.self)) ?? .other
        }

        /// Words that follow "for".
        var text: String {
            switch self {
            case .settings: "new settings or agents"
            case .apiServer: "a restart of its API server"
            case .controllers: "a restart of its controllers"
            case .etcd: "a restart of etcd"
            case .defragmentation: "a defragmentation of etcd"
            case .reboot: "a reboot"
            case .rollingUpdate: "a rolling update"
            case .deletion: "its deletion"
            case .other: "maintenance"
            }
        }

        /// How long a turn lasts unless it is given back, in seconds.
        ///
        /// An expired turn lets nobody past a machine that is still down, since every turn begins with a live check.
        var timeout: TimeInterval {
            switch self {
            case .settings, .apiServer, .controllers, .other: 600
            case .defragmentation, .reboot: 300
            case .etcd, .rollingUpdate, .deletion: 120
            }
        }

        /// Whether it tries new manifests, which must not reach another machine if this one never gives its verdict.
        var triesManifests: Bool { self == .apiServer || self == .controllers }

        var leavesEtcdRunning: Bool { triesManifests || self == .settings }

        /// Whether the whole machine goes away.
        package var removesMachine: Bool { [.reboot, .rollingUpdate, .deletion].contains(self) }
    }

    package let machine: String
    package let purpose: Purpose
    /// The digest of the manifests that are tried.
    package let change: String?
    package internal(set) var since: Date
    /// When it was last asked for, from which its timeout counts.
    package internal(set) var renewed: Date

    init(of machine: String, for purpose: Purpose, change: String?, at now: Date) {
        self.machine = machine
        self.purpose = purpose
        self.change = change
        since = now
        renewed = now
    }
}
