// SPDX-License-Identifier: Apache-2.0
import Core

// Objects that were stored before clouds stated facts name their clouds instead.

extension NodeConfig {
    /// How the machines' cloud works.
    public var facts: CloudFacts {
        get { cloudFacts ?? factsByName }
        // The generations of those clouds stay as they are, byte for byte.
        set { cloudFacts = newValue == factsByName ? nil : newValue }
    }

    private var factsByName: CloudFacts {
        switch cloud {
        case "aws":
            CloudFacts(
                launch: .byGroup,
                apiAddress: .perMachine,
                podRouting: .tunnel,
                keys: .admission,
                metadataAnswersPods: false
            )
        case "metal":
            CloudFacts(
                launch: .enrolled,
                apiAddress: .declared,
                podRouting: .link,
                keys: .joinDocument,
                metadataAnswersPods: false
            )
        default:
            CloudFacts(
                launch: .byName,
                apiAddress: .floating,
                podRouting: .link,
                keys: .files,
                metadataAnswersPods: false
            )
        }
    }
}

extension BootConfig {
    private enum StoredKey: CodingKey {
        case store, clusterName, instanceGroup, instance, address, trust, minimumGeneration, platform, placement,
            hasWarmPool, egressProxy, trustBundle
        case awsRegion
    }

    /// Decodes a boot configuration, also one that has `awsRegion` instead of a platform.
    public init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: StoredKey.self)
        self.init(
            store: try fields.decode(String.self, forKey: .store),
            clusterName: try fields.decode(String.self, forKey: .clusterName),
            instanceGroup: try fields.decode(String.self, forKey: .instanceGroup),
            instance: try fields.decode(String.self, forKey: .instance),
            address: try fields.decode(String.self, forKey: .address),
            trust: try fields.decode([TrustedKey].self, forKey: .trust)
        )
        minimumGeneration = try fields.decodeIfPresent(Int.self, forKey: .minimumGeneration)
        platform = try fields.decodeIfPresent(String.self, forKey: .platform)
        placement = try fields.decodeIfPresent(MachinePlacement.self, forKey: .placement)
        hasWarmPool = try fields.decodeIfPresent(Bool.self, forKey: .hasWarmPool)
        egressProxy = try fields.decodeIfPresent(EgressProxy.self, forKey: .egressProxy)
        trustBundle = try fields.decodeIfPresent(String.self, forKey: .trustBundle)
        if let region = try fields.decodeIfPresent(String.self, forKey: .awsRegion) {
            (platform, placement) = ("aws", MachinePlacement(region: region))
        }
    }
}
