// swift-tools-version:6.2
import PackageDescription

let strict: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InternalImportsByDefault"),
]

// `make` links the Swift runtime statically, so that the programs that it tests also run on machines. The compiler then
// looks among the static modules alone, which lack Testing.
let testingSearchPath: [SwiftSetting] =
    Context.environment["SWIFT_SHARED_MODULES"].map { [.unsafeFlags(["-I", $0])] } ?? []

// `make` names the commit, since SwiftPM keeps the result of this file until its environment changes.
let commit =
    Context.environment["KOPSLITE_COMMIT"] ?? Context.gitInformation?.currentCommit.prefix(12).description ?? "unknown"

let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let asn1: Target.Dependency = .product(name: "SwiftASN1", package: "swift-asn1")
let collections: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let crypto: Target.Dependency = .product(name: "Crypto", package: "swift-crypto")
let cryptoExtras: Target.Dependency = .product(name: "CryptoExtras", package: "swift-crypto")
let log: Target.Dependency = .product(name: "Logging", package: "swift-log")
let subprocess: Target.Dependency = .product(name: "Subprocess", package: "swift-subprocess")
let system: Target.Dependency = .product(name: "SystemPackage", package: "swift-system")
let x509: Target.Dependency = .product(name: "X509", package: "swift-certificates")
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")

func library(_ name: String, _ dependencies: [Target.Dependency], resources: [Resource] = []) -> Target {
    .target(name: name, dependencies: dependencies, resources: resources, swiftSettings: strict)
}

func program(_ name: String, _ dependencies: [Target.Dependency], resources: [Resource] = []) -> Target {
    .executableTarget(name: name, dependencies: dependencies, resources: resources, swiftSettings: strict)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], resources: [Resource] = []) -> Target {
    .testTarget(
        name: name + "Tests",
        dependencies: [.byName(name: name), "NodeTesting"] + dependencies,
        resources: resources,
        swiftSettings: strict + testingSearchPath
    )
}

// The targets are listed in the order in which a cluster goes from a file to a running node. Each imports only
// targets above it; `make check` holds that.
let package = Package(
    name: "kopslite",
    products: [
        .executable(name: "kopslite", targets: ["KopsLite"]),
        .executable(name: "nodeup", targets: ["Nodeup"]),
        .executable(name: "protokube", targets: ["Protokube"]),
        .library(name: "StateStore", targets: ["StateStore"]),
        .library(name: "Convergence", targets: ["Convergence"]),
        .library(name: "NodeTasks", targets: ["NodeTasks"]),
        .library(name: "EtcdManager", targets: ["EtcdManager"]),
        .library(name: "Addons", targets: ["Addons"]),
        .library(name: "AddonManager", targets: ["AddonManager"]),
        .library(name: "Operations", targets: ["Operations"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-asn1", from: "1.7.4"),
        .package(url: "https://github.com/apple/swift-certificates", from: "1.21.1"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-system", from: "1.8.1"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        // Its default trait adds Foundation, which the nodes' programs do not link.
        .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2", traits: []),
    ],
    targets: [
        .systemLibrary(name: "CCurl", pkgConfig: "libcurl", providers: [.apt(["libcurl4-openssl-dev"])]),
        .systemLibrary(name: "CLinux"),
        .systemLibrary(name: "CMalloc"),
        .systemLibrary(name: "CSystemd", pkgConfig: "libsystemd", providers: [.apt(["libsystemd-dev"])]),
        .target(name: "CCommit", cSettings: [.define("KOPSLITE_COMMIT", to: commit)]),
        library("Core", [crypto]),
        library("HTTP", ["CCurl", "Core", crypto, system]),
        library("ClusterAPI", ["Core"]),
        library("PKI", [asn1, crypto, x509]),
        library("StateStore", ["ClusterAPI", "Core", crypto, system]),
        library(
            "ObjectStores",
            ["ClusterAPI", "Core", "HTTP", "StateStore", crypto, cryptoExtras, subprocess, system]
        ),
        library("CloudClients", ["ClusterAPI", "Core", "HTTP", "ObjectStores", "StateStore"]),
        library("Convergence", ["Core", collections]),
        library("CloudObjects", ["Convergence", "Core"]),
        library("NodeOS", ["CLinux", "CSystemd", "Core", crypto, subprocess, system]),
        library("Platform", ["CloudClients", "ClusterAPI", "Core", "NodeOS", "StateStore", system]),
        library(
            "Clouds",
            [
                "CloudClients", "CloudObjects", "ClusterAPI", "Convergence", "Core", "NodeOS", "Platform", "StateStore",
                crypto, subprocess, system,
            ],
            resources: [
                .embedInCode("Local/machine-image.sh"), .embedInCode("Local/package-lists.txt"),
                .embedInCode("Local/runc-wrapper.sh"),
            ]
        ),
        library("NodeTasks", ["ClusterAPI", "Convergence", "Core", "NodeOS", "PKI", system]),
        library(
            "NodeBuilders",
            ["ClusterAPI", "Convergence", "Core", "NodeOS", "NodeTasks", "PKI", "StateStore", system],
            resources: [
                .embedInCode("Builders/ControlPlane/protokube.service"), .embedInCode("Builders/nodeup.service"),
                .embedInCode("Builders/nodeup-network.service"),
                .embedInCode("Builders/nodeup-drift.service"), .embedInCode("Builders/nodeup-drift.timer"),
                .embedInCode("Builders/nodeup-follow.service"), .embedInCode("Builders/nodeup-follow.timer"),
                .embedInCode("Builders/nodeup-renew.service"), .embedInCode("Builders/nodeup-renew.timer"),
            ]
        ),
        library("Assets", ["ClusterAPI", "Core", "HTTP", "NodeBuilders"]),
        library("KubeAPI", ["Core", "HTTP"]),
        library("Eviction", ["Core", "KubeAPI"]),
        library("Addons", ["Core", "HTTP", "KubeAPI"]),
        library("AddonManager", ["Addons", "KubeAPI"]),
        library("EtcdManager", ["ClusterAPI", "Core", "HTTP", "NodeOS", "NodeTasks", "StateStore", crypto, system]),
        library(
            "Operations",
            [
                "Assets", "CloudClients", "CloudObjects", "Clouds", "ClusterAPI", "Convergence", "Core", "EtcdManager",
                "Eviction", "HTTP", "KubeAPI", "NodeBuilders", "NodeOS", "ObjectStores", "PKI", "Platform",
                "StateStore", system, yams,
            ],
            resources: [
                .embedInCode("Update/user-data.sh"), .embedInCode("Update/install-nodeup.sh"),
                .embedInCode("Update/fetch-nodeup.py"), .embedInCode("Enroll/join.sh"),
                .embedInCode("Enroll/cloud-config.yaml"), .embedInCode("Enroll/meta-data.yaml"),
            ]
        ),
        library(
            "NodeTesting",
            ["CLinux", "ClusterAPI", "Convergence", "Core", "HTTP", "NodeOS", "NodeTasks", "StateStore", system]
        ),
        library("EtcdSimulation", ["ClusterAPI", "Core", "EtcdManager", "NodeTesting"]),
        program("SimulateEtcd", ["EtcdManager", "EtcdSimulation", argumentParser]),
        program(
            "Nodeup",
            [
                "Assets", "CloudClients", "ClusterAPI", "Convergence", "Core", "HTTP", "KubeAPI", "NodeBuilders",
                "NodeOS", "NodeTasks", "ObjectStores", "PKI", "Platform", "StateStore", argumentParser, system,
            ]
        ),
        program(
            "Protokube",
            [
                "Addons", "CMalloc", "CloudClients", "ClusterAPI", "Core", "EtcdManager", "Eviction", "HTTP", "KubeAPI",
                "NodeBuilders", "NodeOS", "NodeTasks", "ObjectStores", "PKI", "Platform", "StateStore", argumentParser,
                log, system,
            ]
        ),
        program(
            "KopsLite",
            [
                "CCommit", "CloudObjects", "Clouds", "ClusterAPI", "Core", "EtcdManager", "Operations", "PKI",
                "StateStore",
                argumentParser, subprocess, system, yams,
            ]
        ),
        tests("ClusterAPI", ["Core"], resources: [.copy("Golden")]),
        tests("HTTP", ["ClusterAPI", "Core", "NodeOS", "PKI", subprocess, system]),
        tests("PKI", [subprocess, system]),
        tests("StateStore", ["ClusterAPI", "Core", subprocess, system]),
        tests("ObjectStores", ["ClusterAPI", "Core", "EtcdManager", "HTTP", "StateStore", crypto, subprocess, system]),
        tests("NodeOS", ["CSystemd", "Core", subprocess, system]),
        tests(
            "NodeTasks",
            ["ClusterAPI", "Convergence", "Core", "NodeOS", "PKI", system],
            resources: [.copy("Golden")]
        ),
        tests(
            "NodeBuilders",
            ["ClusterAPI", "Convergence", "Core", "NodeOS", "NodeTasks", "PKI", "StateStore", system],
            resources: [.copy("Golden")]
        ),
        tests(
            "Nodeup",
            [
                "ClusterAPI", "Convergence", "Core", "HTTP", "NodeBuilders", "NodeOS", "NodeTasks", "PKI", "StateStore",
                argumentParser, system,
            ]
        ),
        tests("KubeAPI", ["Core", "HTTP", "PKI", subprocess, system]),
        tests("Addons", ["Core"]),
        tests(
            "EtcdManager",
            [
                "ClusterAPI", "Core", "EtcdSimulation", "HTTP", "NodeOS", "NodeTasks", "PKI", "StateStore", subprocess,
                system,
            ],
            resources: [.copy("Golden")]
        ),
        tests("Clouds", ["CloudObjects", "ClusterAPI", "Core", "NodeOS", "Platform", system]),
        tests(
            "Protokube",
            [
                "Addons", "CloudClients", "ClusterAPI", "Core", "EtcdManager", "HTTP", "KubeAPI", "NodeBuilders",
                "NodeOS", "ObjectStores", "StateStore", argumentParser, asn1, crypto, log, system, x509,
            ]
        ),
        tests(
            "KopsLite",
            [
                "Assets", "CloudClients", "CloudObjects", "Clouds", "ClusterAPI", "Convergence", "Core", "EtcdManager",
                "HTTP", "KubeAPI", "NodeBuilders", "NodeOS", "Nodeup", "ObjectStores", "Operations", "PKI", "Protokube",
                "StateStore", argumentParser, subprocess, system,
            ],
            resources: [.copy("Golden")]
        ),
    ],
    swiftLanguageModes: [.v6]
)
