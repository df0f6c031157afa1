// SPDX-License-Identifier: Apache-2.0
// swift-tools-version:6.2; SPDX-License-Identifier: Apache-2.0
import PackageDescription

// A package of its own, so that nothing but `make fuzz` builds it: everything in it is compiled for libFuzzer.
let package = Package(
    name: "fuzz",
    dependencies: [
        .package(name: "kopslite", path: "../.."), .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
    ],
    targets: [
        .executableTarget(name: "FuzzTasks", dependencies: [.product(name: "NodeTasks", package: "kopslite")]),
        .executableTarget(
            name: "FuzzYaml",
            dependencies: [.product(name: "NodeTasks", package: "kopslite"), "Yams"],
            swiftSettings: [.enableUpcomingFeature("InternalImportsByDefault")]
        ),
        .executableTarget(
            name: "FuzzStore",
            dependencies: ["EtcdManager", "StateStore"].map { .product(name: $0, package: "kopslite") }
        ),
    ],
    swiftLanguageModes: [.v6]
)
