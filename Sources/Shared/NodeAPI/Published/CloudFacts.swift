// SPDX-License-Identifier: Apache-2.0

/// How a cloud works, as far as code outside of its folder has to know.
///
/// No fact has a default, so a new cloud has to state each one.
public struct CloudFacts: Codable, Sendable, Equatable {
    /// How machines come to exist.
    public enum Launch: String, Codable, Sendable {
        /// An update launches each machine, under a name that follows from the spec.
        case byName
        /// Groups of the cloud launch machines, and name them.
        case byGroup
        /// An operator enrolls machines that exist already.
        case enrolled
    }

    /// How machines reach the API.
    public enum APIAddress: String, Codable, Sendable {
        /// Several control planes share the last address of the machines' network.
        case floating
        /// Several control planes share an address that the operator has declared.
        case declared
        /// Each control plane has only its own address, and its successor gets another one.
        case perMachine
    }

    /// How packets reach the pods of other machines.
    public enum PodRouting: String, Codable, Sendable {
        /// The machines share a link, so routes are enough.
        case link
        /// The network drops the addresses of pods.
        case tunnel
    }

    /// How a machine gets its keys.
    public enum KeyDelivery: String, Codable, Sendable {
        /// The cloud puts them into its file system.
        case files
        /// Control planes read them from the cloud's secret store, and admit workers on the cloud's word.
        case admission
        /// It redeems a ticket that works once.
        case joinDocument
    }

    /// How machines come to exist.
    public let launch: Launch
    /// How machines reach the API.
    public let apiAddress: APIAddress
    /// How packets reach the pods of other machines.
    public let podRouting: PodRouting
    /// How a machine gets its keys.
    public let keys: KeyDelivery
    /// Whether a metadata service would answer pods, so that machines have to keep them away from it.
    public let metadataAnswersPods: Bool

    /// Creates the facts of a cloud.
    public init(
        launch: Launch,
        apiAddress: APIAddress,
        podRouting: PodRouting,
        keys: KeyDelivery,
        metadataAnswersPods: Bool
    ) {
        self.launch = launch
        self.apiAddress = apiAddress
        self.podRouting = podRouting
        self.keys = keys
        self.metadataAnswersPods = metadataAnswersPods
    }
}
