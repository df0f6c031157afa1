// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import KubeAPI

/// The patches with which one of our add-ons is rolled as kops' is, and runs no older image.
struct AddonContinuity {
    /// For `spec.addonOverrides`, where the operator can remove them later.
    private(set) var patches: [JSONValue] = []
    /// What they keep, for people.
    private(set) var kept: [String] = []
    /// Why no patch would do; `nil` if these do.
    private(set) var objection: String?

    init(of objects: [JSONValue], release: String, after theirs: KopsAddons) {
        let workloads = objects.filter { KopsAddons.workloads.contains($0["kind"]?.string ?? "") }
        // A later release of anything larger may need other roles or definitions than ours has.
        let isOneProgram = workloads.count == 1 && !objects.contains { $0["kind"] == "CustomResourceDefinition" }
        for own in workloads {
            guard let kind = own["kind"]?.string, let old = theirs.object(kind, named: own.objectName) else { continue }
            var spec: JSONValue = [:]
            if let strategy = Self.strategy(of: old, insteadOf: own) {
                spec[Self.strategyField(of: own)] = strategy.overlaid(with: ["$patch": "replace"])
                kept.append("the way in which the \(kind) \(own.objectName) is rolled")
            }
            for list in ["containers", "initContainers"] {
                let newer = Self.images(of: own, in: list).sorted(by: <).compactMap { name, image -> JSONValue? in
                    guard let running = Self.counterpart(of: image, named: name, among: Self.images(of: old, in: list)),
                        Self.isNewer(running, than: image)
                    else { return .none }
                    if !isOneProgram, Self.version(of: image) == Self.version(of: ":\(release)"),
                        Self.version(of: image).prefix(2) != Self.version(of: running).prefix(2)
                    {
                        objection = "it runs \(running), which is newer than the catalogue's \(release)"
                    }
                    kept.append("the newer image \(running) of the \(kind) \(own.objectName)")
                    return ["name": .string(name), "image": .string(running)]
                }
                if !newer.isEmpty { spec = spec.setting("template.spec.\(list)", to: .array(newer)) }
            }
            if spec != [:] {
                patches.append([
                    "target": ["kind": .string(kind), "name": .string(own.objectName)], "patch": ["spec": spec],
                ])
            }
        }
    }

    /// By the names of their containers.
    static func images(of workload: JSONValue, in list: String) -> [String: String] {
        (workload.member(at: "spec.template.spec.\(list)")?.array ?? []).reduce(into: [:]) { images, container in
            if let name = container["name"]?.string { images[name] = container["image"]?.string }
        }
    }

    /// An image whose tag is no release is not known to be newer.
    static func isNewer(_ image: String, than other: String) -> Bool {
        !version(of: other).isEmpty && version(of: other).lexicographicallyPrecedes(version(of: image))
    }

    /// The image of the same program, or else of the container with the same name.
    private static func counterpart(of image: String, named name: String, among running: [String: String]) -> String? {
        running.values.sorted().first { parts(of: $0).first == parts(of: image).first } ?? running[name]
    }

    /// The last part of its path, and its tag.
    private static func parts(of image: String) -> [Substring] {
        (image.prefix { $0 != "@" }.split(separator: "/").last ?? "").split(
            separator: ":",
            omittingEmptySubsequences: false
        )
    }

    private static func version(of image: String) -> [Int] {
        let tag = parts(of: image).dropFirst().joined().trimmingPrefix("v")
        let numbers = tag.prefix { $0.isNumber || $0 == "." }.split(separator: ".").compactMap { Int(String($0)) }
        return numbers.count > 1 ? numbers : []
    }

    private static func strategyField(of workload: JSONValue) -> String {
        workload["kind"] == "Deployment" ? "strategy" : "updateStrategy"
    }

    /// kops' strategy, unless ours is the same.
    private static func strategy(of old: JSONValue, insteadOf own: JSONValue) -> JSONValue? {
        let strategy = completedStrategy(of: old)
        guard strategy != completedStrategy(of: own) else { return .none }
        // A successor could not start beside a pod that has its ports, so such a roll would never end.
        let joinsHost = [old, own].map { $0.member(at: "spec.template.spec.hostNetwork") == true } == [false, true]
        return joinsHost && strategy["type"] == "RollingUpdate" ? .none : strategy
    }

    /// With the API server's defaults.
    private static func completedStrategy(of workload: JSONValue) -> JSONValue {
        let stated = workload.member(at: "spec.\(strategyField(of: workload))") ?? [:]
        if let type = stated["type"], type != "RollingUpdate" { return ["type": type] }
        let defaults: [String: JSONValue] = [
            "DaemonSet": ["maxSurge": 0, "maxUnavailable": 1],
            "Deployment": ["maxSurge": "25%", "maxUnavailable": "25%"],
        ]
        let usual: JSONValue = [
            "type": "RollingUpdate", "rollingUpdate": defaults[workload["kind"]?.string ?? ""] ?? ["partition": 0],
        ]
        return usual.overlaid(with: stated)
    }
}
