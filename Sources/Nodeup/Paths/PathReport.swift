// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import SystemPackage

/// What the last round of probes has found, which `nodeup network` leaves for every check of the machine's health.
struct PathReport: Codable, Equatable, Sendable {
    /// The subjects of its findings, by which a trial knows what has worked before.
    enum Subject {
        static let prefix = "path to "
        static let ownPods = prefix + "its own pods"
        static let services = prefix + "Services"
        static let routes = prefix + "all addresses of pods"
        static let peers = prefix + "other machines"
        static func peer(_ name: String) -> String { prefix + "the pods of " + name }
    }

    struct Finding: Codable, Equatable, Sendable {
        enum State: String, Codable {
            /// The machine has yet to show that it forwards.
            case pending
            /// Packets are lost with one peer, which may just be down.
            case suspected
            /// Either this machine or a peer is to blame.
            case shared
            case fault
            /// No probes can be sent, or a path is closed that pods can do without.
            case warning
        }

        let state: State
        let subject: String
        let failure: AgentFailure
    }

    static let path: FilePath = "/run/kopslite/paths.json"

    /// When it was written, since the boot.
    var written: Duration
    /// All that it says about working paths rests on packets that were sent after this time.
    var proven: Duration
    var working: [String] = []
    var findings: [Finding] = []
}
