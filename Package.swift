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

// `make` takes exactly the versions below, so that a release has those that were tested. Users of the libraries get ranges.
func dependency(
    _ url: String,
    from version: Version,
    traits: Set<Package.Dependency.Trait> = [.defaults]
) -> Package.Dependency {
    Context.environment["KOPSLITE_PINNED"] == "1"
        ? .package(url: url, exact: version, traits: traits) : .package(url: url, from: version, traits: traits)
}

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

/// Each has a folder in `Sources/Clouds`, with the files that its provider embeds.
let clouds: KeyValuePairs<String, [String]> = [
    "AWS": ["fetch-nodeup.py", "Takeover/bucket_folder.py"],
    "GCE": ["fetch-nodeup.py"],
    "Local": ["machine-image.sh", "package-lists.txt", "runc-wrapper.sh"],
    "Metal": [],
]
/// Each has such a folder too, but only a provider, since its machines never call their cloud.
let ticketClouds = ["DigitalOcean", "OpenStack", "VSphere"]
/// Each has a file in `Sources/Operator/Catalogue/Entries`.
let catalogue = [
    "amazon-vpc", "aws-cloud-controller", "aws-ebs-csi-driver", "aws-iam-authenticator", "aws-load-balancer-controller",
    "calico",
    "cert-manager", "cilium", "cluster-autoscaler", "external-dns", "flannel", "gce-cloud-controller",
    "gce-pd-csi-driver", "kindnet", "kube-router", "metrics-server", "node-exporter", "node-local-dns",
    "node-problem-detector", "kube-network-policies", "local-path-provisioner", "metallb", "traefik",
    "pod-identity-webhook", "snapshot-controller",
    "digitalocean-cloud-controller", "digitalocean-csi-driver", "openstack-cinder-csi-driver",
    "openstack-cloud-controller", "vsphere-cloud-controller", "vsphere-csi-driver",
]
let machines = clouds.map { Target.Dependency.byName(name: "\($0.key)Machine") }
let providers = (clouds.map(\.key) + ticketClouds).map { Target.Dependency.byName(name: "\($0)Provider") }

/// A target is named after its folder below `Sources`, unless it has a `path`.
func library(
    _ folder: String,
    _ dependencies: [Target.Dependency],
    path: String? = nil,
    exclude: [String] = [],
    resources: [Resource] = []
) -> Target {
    .target(
        name: folder.split(separator: "/").suffix(1).joined(),
        dependencies: dependencies,
        path: path ?? "Sources/\(folder)",
        exclude: exclude,
        resources: resources,
        swiftSettings: strict
    )
}

let ofMachines: [Target.Dependency] = [
    "CloudClients", "Core", "HTTP", "NodeAPI", "NodeProtocols", "ObjectStores", "Platform", "StateStore", crypto,
    cryptoExtras, system,
]
let ofProviders: [Target.Dependency] = [
    "CLinux", "CloudClients", "CloudObjects", "Clouds", "ClusterAPI", "Convergence", "Core", "HTTP", "HostFiles",
    "NodeAPI", "NodeProtocols", "ObjectStores", "Platform", "Processes", "StateStore", system, yams,
]

/// The two halves of a cloud: the agents link only the first.
func halves(of cloud: String, embedding files: [String]) -> [Target] {
    [
        library("\(cloud)Machine", ofMachines, path: "Sources/Clouds/\(cloud)/Machine"),
        library(
            "\(cloud)Provider",
            ofProviders + [.byName(name: "\(cloud)Machine")],
            path: "Sources/Clouds/\(cloud)/Provider",
            resources: files.map { .embedInCode($0) }
        ),
    ]
}

func provider(of cloud: String) -> Target {
    library("\(cloud)Provider", ofProviders, path: "Sources/Clouds/\(cloud)/Provider")
}

func program(
    _ name: String,
    _ dependencies: [Target.Dependency],
    path: String? = nil,
    resources: [Resource] = []
) -> Target {
    .executableTarget(name: name, dependencies: dependencies, path: path, resources: resources, swiftSettings: strict)
}

/// The tests of a module, whose folder below `Tests` is named like the module's below `Sources`.
func tests(
    _ folder: String,
    _ dependencies: [Target.Dependency],
    exclude: [String] = [],
    resources: [Resource] = []
) -> Target {
    let name = folder.split(separator: "/").suffix(1).joined()
    let others = dependencies.filter {
        if case .byNameItem(name, _) = $0 { false } else { true }
    }
    return .testTarget(
        name: name + "Tests",
        dependencies: [.byName(name: name), "NodeTesting", "TestSupport"] + others,
        path: "Tests/\(folder)Tests",
        exclude: exclude,
        resources: resources,
        swiftSettings: strict + testingSearchPath
    )
}

func testLibrary(_ name: String, _ dependencies: [Target.Dependency], path: String) -> Target {
    .testTarget(name: name, dependencies: dependencies, path: path, swiftSettings: strict + testingSearchPath)
}

/// SwiftPM takes the file `XCTMain.swift` beside this target for the tests' entry point, which only `make` needs.
let staticEntryPoint =
    testingSearchPath.isEmpty
    ? [] : [testLibrary("StaticEntryPoint", [], path: "Tests/Harness/StaticEntryPoint/Sources")]

/// What tests need to run commands.
let commands: [Target.Dependency] =
    [
        "Addons", "Assets", "Catalogue", "CloudClients", "CloudObjects", "Clouds", "ClusterAPI", "ClusterState",
        "Convergence", "Core", "Discovery", "Etcd", "EtcdManager", "EtcdRecords", "Eviction", "HTTP", "HostFiles",
        "Keys", "KopsLite", "KopsTakeover", "KubeAPI", "Machines", "Monitoring", "NodeAPI", "NodeBuilders", "NodeOS",
        "NodeTasks", "Nodeup", "ObjectStores", "PKI", "Platform", "Processes", "Protokube", "Rollout", "Site",
        "SpecTasks", "Specs", "StateStore", "Toolbox", "Turns", "Update", "Validation", argumentParser, subprocess,
        system,
    ] + machines + providers

let headerTargets: [Target] = [
    .systemLibrary(
        name: "CCurl",
        path: "Sources/C/CCurl",
        pkgConfig: "libcurl",
        providers: [.apt(["libcurl4-openssl-dev"])]
    ),
    // pkg-config would add the shared library beside the static one, and machines would then need it.
    .systemLibrary(name: "CLibYAML", path: "Sources/C/CLibYAML"),
    .systemLibrary(name: "CLinux", path: "Sources/C/CLinux"),
    .systemLibrary(name: "CMalloc", path: "Sources/C/CMalloc"),
    .systemLibrary(
        name: "CSystemd",
        path: "Sources/C/CSystemd",
        pkgConfig: "libsystemd",
        providers: [.apt(["libsystemd-dev"])]
    ),
    .target(name: "CCommit", path: "Sources/C/CCommit", cSettings: [.define("KOPSLITE_COMMIT", to: commit)]),
]

let sharedTargets: [Target] = [
    library("Shared/Core", [crypto]),
    library("Shared/HTTP", ["CCurl", "Core", crypto, system]),
    library("Shared/PKI", ["Core", asn1, crypto, x509]),
    library("Shared/Processes", ["Core", subprocess, system]),
    library("Shared/NodeAPI", ["Core"]),
    library("Shared/StateStore", ["Core", "NodeAPI", crypto, system]),
    library(
        "Shared/ObjectStores",
        ["Core", "HTTP", "NodeAPI", "StateStore", crypto, cryptoExtras, subprocess, system]
    ),
    library("Shared/CloudClients", ["Core", "HTTP"]),
    library("Shared/Convergence", ["Core", collections]),
    library("Shared/KubeAPI", ["Core", "HTTP", "NodeAPI", "Processes", system]),
    library("Shared/Policies", ["Core", "KubeAPI"]),
    library("Shared/Eviction", ["Core", "KubeAPI", "NodeAPI"]),
    library("Shared/Turns", ["Core", "HTTP", "KubeAPI", "NodeAPI"], resources: [.embedInCode("upgrade-nodeup.sh")]),
    library("Shared/EtcdRecords", ["Core", "NodeAPI", "Processes", "StateStore", crypto, system]),
]

/// The agents link nothing of the operator's side; `make check` holds that.
let machineTargets: [Target] = [
    library("Machine/NodeProtocols", ["Core", "Processes", system]),
    library("Machine/HostFiles", ["CLinux", "Core", "NodeProtocols", "Processes", crypto, system]),
    library("Machine/NodeOS", ["CLinux", "CSystemd", "Core", "HostFiles", "NodeProtocols", "Processes", system]),
    library("Machine/Monitoring", ["Core", "NodeProtocols", system]),
    library("Machine/Platform", ["Core", "NodeAPI", "NodeProtocols", "StateStore", system]),
    library("Machine/KnownPlatforms", ["NodeAPI", "NodeProtocols", "Platform", system] + machines),
    library(
        "Machine/Discovery",
        ["Core", "HTTP", "NodeAPI", "NodeProtocols", "Platform", "Processes", "StateStore", system]
    ),
    library("NodeTasks", ["Convergence", "Core", "NodeAPI", "NodeProtocols", "PKI", system]),
    library(
        "Machine/NodeBuilders",
        ["Convergence", "Core", "Discovery", "NodeAPI", "NodeProtocols", "NodeTasks", "PKI", "StateStore", system],
        resources: [
            .embedInCode("Builders/nodeup-discovery.service"), .embedInCode("Builders/nodeup-gossip.service"),
            .embedInCode("Builders/ControlPlane/protokube.service"), .embedInCode("Builders/nodeup.service"),
            .embedInCode("Builders/nodeup-network.service"), .embedInCode("Builders/nodeup-monitor.service"),
            .embedInCode("Builders/nodeup-drift.service"), .embedInCode("Builders/nodeup-drift.timer"),
            .embedInCode("Builders/nodeup-follow.service"), .embedInCode("Builders/nodeup-follow.timer"),
            .embedInCode("Builders/nodeup-renew.service"), .embedInCode("Builders/nodeup-renew.timer"),
        ]
    ),
    library("Machine/Assets", ["Core", "HTTP", "NodeAPI", "NodeBuilders"]),
    library(
        "Machine/Peers",
        ["Core", "HTTP", "KubeAPI", "NodeAPI", "NodeBuilders", "NodeProtocols", "Processes", "Turns", system]
    ),
    library("Machine/Addons", ["Core", "HTTP", "KubeAPI", "NodeAPI", "PKI"]),
    library(
        "Machine/EtcdManager",
        [
            "Core", "EtcdRecords", "HTTP", "NodeAPI", "NodeOS", "NodeProtocols", "NodeTasks", "Processes", "StateStore",
            system,
        ]
    ),
    program(
        "Nodeup",
        [
            "Assets", "Convergence", "Core", "Discovery", "HTTP", "HostFiles", "KnownPlatforms", "KubeAPI",
            "Monitoring", "NodeAPI", "NodeBuilders", "NodeOS", "NodeTasks", "ObjectStores", "PKI", "Peers", "Platform",
            "StateStore", "Turns", argumentParser, system,
        ]
    ),
    program(
        "Protokube",
        [
            "Addons", "CLibYAML", "CMalloc", "Core", "Discovery", "EtcdManager", "EtcdRecords", "Eviction", "HTTP",
            "KnownPlatforms", "KubeAPI", "Monitoring", "NodeAPI", "NodeBuilders", "NodeOS", "NodeTasks", "ObjectStores",
            "PKI", "Peers", "Platform", "Policies", "StateStore", "Turns", argumentParser, log, system,
        ]
    ),
]

let operatorTargets: [Target] = [
    library("Operator/ClusterAPI", ["Core", "NodeAPI"]),
    library(
        "Operator/SpecTasks",
        ["ClusterAPI", "Convergence", "Core", "NodeBuilders", "NodeProtocols", "NodeTasks", system]
    ),
    library(
        "Operator/Catalogue",
        ["Addons", "ClusterAPI", "Core", "KubeAPI", "NodeBuilders", "Processes", system],
        resources: ["bootstrap", "kube-dns", "kube-proxy", "pod-network"].map { .embedInCode("BuiltIn/\($0).yaml") }
            + catalogue.map { .embedInCode("Entries/\($0).yaml") }
    ),
    library("Operator/CloudObjects", ["Convergence", "Core"]),
    library(
        "Clouds",
        [
            "CloudClients", "CloudObjects", "ClusterAPI", "Convergence", "Core", "HostFiles", "ObjectStores",
            "Platform", "StateStore", crypto, subprocess, system,
        ],
        path: "Sources/Clouds/Shared"
    ),
    library(
        "Operator/ClusterState",
        [
            "Addons", "Assets", "Catalogue", "CloudObjects", "Clouds", "ClusterAPI", "Convergence", "Core",
            "EtcdRecords", "HTTP", "KubeAPI", "NodeBuilders", "ObjectStores", "PKI", "Processes", "SpecTasks",
            "StateStore", crypto, system, yams,
        ]
    ),
    library(
        "Operator/Specs",
        ["Assets", "Clouds", "ClusterAPI", "ClusterState", "Convergence", "Core", "StateStore"]
    ),
    library(
        "Operator/Keys",
        [
            "Clouds", "ClusterAPI", "ClusterState", "Core", "Discovery", "Eviction", "KubeAPI", "NodeAPI",
            "NodeBuilders", "PKI",
            "Platform", "Processes", "StateStore", crypto, cryptoExtras,
        ]
    ),
    library(
        "Operator/Etcd",
        ["ClusterAPI", "ClusterState", "Core", "EtcdRecords", "NodeAPI", "StateStore", crypto, system]
    ),
    library(
        "Operator/Machines",
        [
            "Addons", "CloudObjects", "Clouds", "ClusterAPI", "ClusterState", "Core", "Etcd", "EtcdRecords", "Eviction",
            "HTTP", "Keys", "KubeAPI", "NodeAPI", "NodeBuilders", "ObjectStores", "PKI", "Platform", "StateStore",
            "Turns",
        ],
        resources: [
            "UserData/user-data.sh", "UserData/install-nodeup.sh", "UserData/launch.sh", "UserData/read-nodeup.py",
            "Claims/claim.sh",
        ].map { .embedInCode($0) }
    ),
    library(
        "Operator/Rollout",
        [
            "CloudObjects", "Clouds", "ClusterAPI", "ClusterState", "Core", "Etcd", "Eviction", "HTTP", "HostFiles",
            "KubeAPI", "Machines", "NodeAPI", "NodeBuilders", "StateStore", "Turns", system,
        ]
    ),
    library(
        "Operator/Validation",
        [
            "Addons", "Catalogue", "Clouds", "ClusterAPI", "ClusterState", "Core", "Etcd", "EtcdRecords", "Eviction",
            "HTTP", "Keys", "KubeAPI", "Machines", "NodeAPI", "PKI", "Policies", "StateStore",
        ],
        resources: [.embedInCode("Traffic/probe.sh")]
    ),
    library(
        "Operator/Update",
        [
            "Addons", "Assets", "Catalogue", "CloudClients", "CloudObjects", "Clouds", "ClusterAPI", "ClusterState",
            "Convergence", "Core", "Etcd", "EtcdRecords", "Eviction", "HTTP", "Keys", "KubeAPI", "Machines", "NodeAPI",
            "NodeBuilders", "NodeProtocols", "ObjectStores", "Platform", "Processes", "Rollout", "SpecTasks",
            "StateStore", "Turns", "Validation", system,
        ]
    ),
    library(
        "Operator/Site",
        [
            "CLinux", "Clouds", "ClusterAPI", "ClusterState", "Core", "Etcd", "EtcdRecords", "HTTP", "Keys", "KubeAPI",
            "Machines", "NodeBuilders", "NodeProtocols", "ObjectStores", "PKI", "Processes", "Rollout", "Specs",
            "StateStore", "Update", system,
        ],
        resources: [
            "Enroll/join.sh", "Enroll/cloud-config.yaml", "Enroll/meta-data.yaml", "Serving/nginx.conf",
            "Serving/kopslite-store.service", "Serving/kopslite-gateway.service", "Serving/kopslite-gateway.socket",
            "Serving/keep-units-off.sh",
        ].map { .embedInCode($0) }
    ),
    library(
        "Operator/KopsTakeover",
        [
            "Addons", "Catalogue", "CloudObjects", "Clouds", "ClusterAPI", "ClusterState", "Convergence", "Core",
            "Etcd", "EtcdRecords", "HTTP", "Keys", "KubeAPI", "Machines", "NodeBuilders", "ObjectStores", "PKI",
            "Processes", "Rollout", "Specs", "StateStore", "Update", system,
        ],
        resources: [.embedInCode("freeze.py")]
    ),
    library(
        "Operator/Toolbox",
        [
            "Addons", "Assets", "Catalogue", "CloudClients", "CloudObjects", "Clouds", "ClusterAPI", "ClusterState",
            "Convergence", "Core", "EtcdRecords", "Monitoring", "NodeBuilders", "ObjectStores", "Processes",
            "StateStore", "Update", "Validation", system,
        ],
        resources: [.embedInCode("Alerts/alerts.yaml"), .embedInCode("Template/functions.tpl")]
    ),
    program(
        "KopsLite",
        [
            "CCommit", "CloudObjects", "Clouds", "ClusterAPI", "ClusterState", "Core", "Etcd", "EtcdRecords", "Keys",
            "KopsTakeover", "KubeAPI", "Machines", "NodeAPI", "ObjectStores", "PKI", "Rollout", "Site", "Specs",
            "StateStore", "Toolbox", "Update", "Validation",
            argumentParser, subprocess, system, yams,
        ] + providers,
        resources: ["bash", "fish", "zsh"].map { .embedInCode("Completion/kopslite.\($0)") }
    ),
]

let testTargets: [Target] = [
    library(
        "NodeTesting",
        ["CLinux", "ClusterAPI", "Convergence", "Core", "HTTP", "NodeOS", "NodeTasks", "StateStore", system],
        path: "Tests/Fakes/NodeTesting"
    ),
    library(
        "EtcdSimulation",
        ["ClusterAPI", "Core", "EtcdManager", "NodeTesting"],
        path: "Tests/Fakes/EtcdSimulation"
    ),
    program("SimulateEtcd", ["EtcdManager", "EtcdSimulation", argumentParser], path: "Tests/Fakes/SimulateEtcd"),
    testLibrary("TurnTesting", ["Core", "KubeAPI", "NodeAPI", "Turns"], path: "Tests/Fakes/TurnTesting"),
    testLibrary("TestSupport", ["NodeTesting", subprocess, system], path: "Tests/Harness/TestSupport"),
    testLibrary(
        "CommandTesting",
        commands + ["NodeTesting", "TestSupport", "TurnTesting"],
        path: "Tests/Harness/CommandTesting"
    ),
    tests("Operator/ClusterAPI", commands + ["CommandTesting"], resources: [.copy("Golden")]),
    tests("Shared/HTTP", ["ClusterAPI", "Core", "NodeOS", "PKI", subprocess, system]),
    tests("Shared/PKI", [subprocess, system]),
    tests("Shared/StateStore", ["ClusterAPI", "Core", "ObjectStores", subprocess, system]),
    tests(
        "Shared/ObjectStores",
        ["ClusterAPI", "Core", "EtcdManager", "EtcdRecords", "HTTP", "StateStore", crypto, subprocess, system]
    ),
    tests("Machine/NodeOS", ["CSystemd", "Core", "HostFiles", "NodeProtocols", "Processes", subprocess, system]),
    tests(
        "NodeTasks",
        ["ClusterAPI", "Convergence", "Core", "NodeOS", "PKI", system],
        resources: [.copy("Golden")]
    ),
    tests(
        "Machine/NodeBuilders",
        ["ClusterAPI", "Convergence", "Core", "NodeOS", "NodeTasks", "PKI", "StateStore", system],
        resources: [.copy("Golden")]
    ),
    tests(
        "Nodeup",
        [
            "ClusterAPI", "Convergence", "Core", "HTTP", "KubeAPI", "Monitoring", "NodeAPI", "NodeBuilders", "NodeOS",
            "NodeTasks", "PKI", "Peers", "Platform", "Policies", "StateStore", "TurnTesting", "Turns", argumentParser,
            system,
        ]
    ),
    tests("Shared/Turns", ["Core", "KubeAPI", "NodeAPI", "TurnTesting"]),
    tests("Shared/Policies", ["Core", "KubeAPI"]),
    tests("Shared/KubeAPI", ["Core", "HTTP", "PKI", subprocess, system]),
    tests("Machine/Discovery", ["ClusterAPI", "StateStore", system]),
    tests("Machine/Addons", ["Core", "KubeAPI", "PKI"]),
    tests(
        "Machine/EtcdManager",
        [
            "ClusterAPI", "Core", "EtcdRecords", "EtcdSimulation", "HTTP", "NodeOS", "NodeTasks", "PKI", "StateStore",
            subprocess, system,
        ],
        resources: [.copy("Golden")]
    ),
    tests("Operator/CloudObjects", ["Convergence", "Core"]),
    tests("Machine/KnownPlatforms", ["ClusterAPI", "Core", "Platform", system] + machines),
    tests(
        "Clouds",
        commands + ["CommandTesting"],
        exclude: (["GCE"] + ticketClouds).map { "\($0)/other-clients" }
    ),
    tests("Operator/Catalogue", commands + ["CommandTesting"], resources: [.copy("Golden")]),
    tests(
        "Protokube",
        [
            "AWSMachine", "Addons", "ClusterAPI", "Core", "EtcdManager", "EtcdRecords", "Eviction", "HTTP", "KubeAPI",
            "NodeAPI",
            "NodeBuilders", "NodeOS", "ObjectStores", "Platform", "Policies", "StateStore", "TurnTesting", "Turns",
            argumentParser,
            asn1, crypto, log, system, x509,
        ]
    ),
    tests("KopsLite", commands + ["CommandTesting"], resources: [.copy("Golden")]),
]

/// These modules are tested through the commands.
let operatorTests: [Target] = [
    "ClusterState", "Specs", "SpecTasks", "Keys", "Etcd", "Machines", "Rollout", "Validation", "Update", "Site",
    "KopsTakeover", "Toolbox",
].map { tests("Operator/\($0)", commands + ["CommandTesting", "TurnTesting"]) }

/// A plain build would compile the fakes and the simulator, so `make` hides all test code when it builds the programs.
let testCode =
    Context.environment["KOPSLITE_PROGRAMS_ONLY"] == "1" ? [] : testTargets + operatorTests + staticEntryPoint

let cloudTargets: [Target] = clouds.flatMap { halves(of: $0.key, embedding: $0.value) } + ticketClouds.map(provider)

let package = Package(
    name: "kopslite",
    products: [
        .executable(name: "kopslite", targets: ["KopsLite"]),
        .executable(name: "nodeup", targets: ["Nodeup"]),
        .executable(name: "protokube", targets: ["Protokube"]),
        .library(name: "Addons", targets: ["Addons"]),
        .library(name: "Convergence", targets: ["Convergence"]),
        .library(name: "Discovery", targets: ["Discovery"]),
        .library(name: "EtcdManager", targets: ["EtcdManager"]),
        .library(name: "NodeTasks", targets: ["NodeTasks"]),
        .library(name: "StateStore", targets: ["StateStore"]),
    ],
    dependencies: [
        dependency("https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        dependency("https://github.com/apple/swift-asn1", from: "1.7.4"),
        dependency("https://github.com/apple/swift-certificates", from: "1.21.1"),
        dependency("https://github.com/apple/swift-collections", from: "1.6.0"),
        dependency("https://github.com/apple/swift-crypto", from: "4.5.2"),
        dependency("https://github.com/apple/swift-log", from: "1.16.2"),
        dependency("https://github.com/apple/swift-system", from: "1.8.1"),
        dependency("https://github.com/jpsim/Yams", from: "6.2.2"),
        // Its default trait adds Foundation, which the nodes' programs do not link.
        dependency("https://github.com/swiftlang/swift-subprocess", from: "1.0.2", traits: []),
    ],
    targets: [
        headerTargets, sharedTargets, machineTargets, operatorTargets, cloudTargets, testCode,
    ].flatMap(\.self),
    swiftLanguageModes: [.v6]
)
