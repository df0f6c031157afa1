// SPDX-License-Identifier: Apache-2.0
package import Core
import NodeAPI

/// An object without fields; only its presence matters.
package struct EmptyObject: Sendable, Equatable {
    package init() {}
}

extension EmptyObject: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {}
}

/// Where files are downloaded from.
package struct AssetSource: Sendable, Equatable {
    /// The URL of a tree with the layout of the official release server.
    package var fileRepository: String?
    /// Further trees with the same files, used when the first one fails or is slow.
    package var mirrors: [String] = []
    /// Whether machines refuse to download from any address that is not in the generation's lock file.
    package var sealed: Bool?

    /// The registry that has a copy of every image, and the one that passes requests on to the images' own.
    package var containerRegistry, containerProxy: String?
    /// Whether a registry is asked itself when its mirrors fail; `nil` for what is published.
    package var registryFallback: Bool?
    /// The public keys of those who make the site's bundles.
    package var bundleKeys: [String] = []

    package init(fileRepository: String? = nil) { self.fileRepository = fileRepository }
}

extension AssetSource: SpecObject {
    package init() { self.init(fileRepository: nil) }

    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("fileRepository", &fileRepository)
        fields.field("mirrors", &mirrors)
        fields.field("sealed", &sealed)
        fields.field("bundleKeys", &bundleKeys)
        fields.field("registryFallback", &registryFallback)
        fields.field("containerProxy", &containerProxy)
        fields.field("containerRegistry", &containerRegistry)
    }
}

/// How requests to the API are authorized.
package struct Authorization: Sendable, Equatable {
    /// By RBAC.
    package var rbac: EmptyObject? = EmptyObject()

    /// Whoever is authenticated may do anything.
    package var alwaysAllow: EmptyObject?

    package init() {}
}

extension Authorization: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("alwaysAllow", &alwaysAllow)
        fields.field("rbac", &rbac)
    }
}

/// The cluster's DNS server.
package struct KubeDNSSpec: Sendable, Equatable {
    /// The DNS domain of Services; the same as `clusterDNSDomain`.
    package var domain: String?
    /// The program that serves names; `nil` for CoreDNS.
    package var provider: String?
    /// The requests and the limit of its container.
    package var cpuRequest, memoryRequest, memoryLimit: String?
    /// The fields that switch on add-ons of the catalogue.
    package var addonSettings = CloudSettings()
    /// The servers for some domains, and the whole Corefile.
    package var stubDomains: [String: [String]] = [:]
    package var externalCoreFile: String?
    /// The images of CoreDNS and of kube-dns.
    package var coreDNSImage, image: String?
    /// Where its pods run, as in a pod's spec.
    package var affinity: JSONValue?
    package var tolerations: [JSONValue] = []
    package var podAnnotations: [String: String] = [:]
    /// The limits of kube-dns' cache.
    package var cacheMaxSize, cacheMaxConcurrent: Int?
    package var replicas: Int?
    package var serverIP: IPv4Address?
    /// The servers that resolve names outside the cluster.
    package var upstreamNameservers: [String] = []

    package init() {}
}

extension KubeDNSSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("domain", &domain)
        addonSettings.walk(&fields, names: Schema.dnsSettings)
        fields.field("cpuRequest", &cpuRequest)
        fields.field("memoryLimit", &memoryLimit)
        fields.field("memoryRequest", &memoryRequest)
        fields.field("provider", &provider)
        fields.field("replicas", &replicas)
        fields.field("serverIP", &serverIP)
        fields.field("upstreamNameservers", &upstreamNameservers)
        fields.field("affinity", &affinity)
        fields.field("cacheMaxConcurrent", &cacheMaxConcurrent)
        fields.field("cacheMaxSize", &cacheMaxSize)
        fields.field("coreDNSImage", &coreDNSImage)
        fields.field("externalCoreFile", &externalCoreFile)
        fields.field("image", &image)
        fields.field("podAnnotations", &podAnnotations)
        fields.field("stubDomains", &stubDomains)
        fields.field("tolerations", &tolerations)
    }
}

/// The network between pods.
package struct NetworkingSpec: Sendable, Equatable {
    /// A bridge on each machine and routes between them; needs no add-on.
    package var kubenet: EmptyObject? = EmptyObject()
    /// A network that the operator installs in the running cluster.
    package var cni: EmptyObject?
    /// The networks of the catalogue, with their settings.
    package var addonSettings = CloudSettings()

    /// The names of the networks that are selected, of which there must be one.
    package var selected: [String] {
        (kubenet == nil ? [] : ["kubenet"]) + (cni == nil ? [] : ["cni"]) + addonSettings.values.keys.sorted()
    }

    package init() {}

    /// Selects a pod network by its name in the specification; `nil` if it is not supported.
    package init?(name: String) {
        switch name {
        case "kubenet": break
        case "cni": (kubenet, cni) = (nil, EmptyObject())
        case _ where Schema.podNetworks.contains(name): (kubenet, addonSettings) = (nil, CloudSettings([name: [:]]))
        default: return nil
        }
    }

    /// The remedy for other pod networks.
    package static let remedy =
        "supported: kubenet, \(Schema.podNetworks.joined(separator: ", ")), or cni to install a pod network yourself"

    /// The names of all pod networks in kops' API, supported or not.
    package static let names: Set<String> = Set((Schema.kops.types["networking"] ?? [:]).keys)
}

extension NetworkingSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("cni", &cni)
        fields.field("kubenet", &kubenet)
        addonSettings.walk(&fields, names: Schema.podNetworks)
        fields.remedy = Self.remedy
    }
}
