// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import TestSupport
import Testing

@testable import AWSMachine
@testable import CommandTesting

/// Warm pools and their lifecycle hook, against moto.
struct AWSWarmPoolTests {
    private static let create = "create cluster --zones us-east-1c"
    private static let group: JSONValue = ["AutoScalingGroupName": "nodes.demo.example.com"]
    private static let hooked = "warmPool: {minSize: 1, maxSize: 4, enableLifecycleHook: true}"

    private func specs(_ base: String, cluster: String = "", controlPlane: String = "", nodes: String = "") -> String {
        let places = [("cloudProvider: aws", cluster), ("role: ControlPlane", controlPlane), ("role: Node", nodes)]
        return places.filter { !$0.1.isEmpty }.reduce(base) {
            $0.replacing("  \($1.0)\n", with: "  \($1.0)\n  \($1.1)\n")
        }
    }

    private func warmed(_ bench: AWSBench) async throws -> [String] {
        try await bench.client.list("Instances", .autoscaling, "DescribeWarmPool", Self.group).map { $0["InstanceId"] }
    }

    private func hooks(_ bench: AWSBench) async throws -> [String] {
        try await bench.client.list("LifecycleHooks", .autoscaling, "DescribeLifecycleHooks", Self.group)
            .map { $0["LifecycleHookName"] }
    }

    /// Applies specs, and returns the calls about pools and hooks that a plan without changes then makes.
    private func converge(_ bench: AWSBench, _ specs: String, showing parts: [String]) async throws -> Set<String> {
        try await bench.succeed("replace --force -f specs.yaml", input: specs)
        let plan = try await bench.succeed("update cluster")
        #expect(parts.filter { !plan.contains($0) } == [], "\(plan)")
        try await bench.succeed("update cluster --yes")
        _ = bench.wire.takeCalls()
        #expect(try await bench.succeed("update cluster") == "No changes need to be applied\n")
        return Set(bench.wire.takeCalls().filter { $0.contains("WarmPool") || $0.contains("Hook") })
    }

    @Test("a pool is created, changed and removed, and goes with its cluster", .tier(.aws)) func life() async throws {
        try await AWSBench.run { bench in
            // The handler has a hook of its own.
            try await bench.succeed("\(Self.create) --set spec.nodeTerminationHandler.enabled=false")
            let base = try await bench.succeed("get all -o yaml")
            let shown = [
                "warm-pool=1 to 4", "kops-warmpool=launching/600s/ABANDON", "autoscaling:CompleteLifecycleAction",
                "autoScalingGroupName/nodes.demo.example.com",
            ]
            var calls = try await converge(bench, specs(base, nodes: Self.hooked), showing: shown)
            #expect(calls == ["DescribeLifecycleHooks", "DescribeWarmPool"])
            #expect(try await hooks(bench) == ["kops-warmpool"])
            let first = try #require(try await warmed(bench).first)
            #expect(try await !bench.succeed("get machines").contains(first))

            let inherited = specs(base, cluster: "warmPool: {minSize: 2}")
            calls = try await converge(bench, inherited, showing: ["warm-pool=at least 2"])
            #expect(calls == ["DescribeWarmPool"])
            #expect(try await hooks(bench) == [])
            #expect(try await warmed(bench).count == 2)

            let exempt = specs(inherited, nodes: "warmPool: {maxSize: 0}")
            calls = try await converge(bench, exempt, showing: ["warm-pool=at least 2"])
            #expect(calls == [])
            #expect(try await !bench.left().contains(first))

            _ = try await converge(bench, specs(base, nodes: Self.hooked), showing: shown)
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    @Test("pool and hook go before all else, and mixed instances wait until the pool has gone", .tier(.aws))
    func removal()
        async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed(Self.create)
            let base = try await bench.succeed("get all -o yaml")
            _ = try await converge(bench, specs(base, nodes: Self.hooked), showing: [])
            try await bench.succeed(
                "replace --force -f specs.yaml",
                input: specs(
                    base,
                    nodes: "mixedInstancesPolicy: {onDemandBase: 1, spotAllocationStrategy: capacity-optimized}"
                )
            )
            let printed = try await bench.succeed("update cluster --yes").split(separator: "\n")
            let steps = printed.filter { $0.contains(" autoscaling-group ") || $0.contains(" launch-template ") }
            #expect(steps.first?.hasPrefix("modify autoscaling-group") == true, "\(printed)")
            #expect(Set(steps).count == steps.count)
            let calls = bench.wire.takeCalls()
            let first: [String] = Array(calls.drop { !AWSWire.isWrite($0) }.prefix(3))
            #expect(
                first == [
                    "DeleteWarmPool", "DeleteLifecycleHook", "DescribeAutoScalingGroups",
                ]
            )
            #expect(calls.filter { $0 == "DeleteWarmPool" || $0 == "DeleteLifecycleHook" }.count == 2)
            #expect(try await bench.succeed("update cluster") == "No changes need to be applied\n")
        }
    }

    @Test("templates have the pool, its hook, and user-data that outlasts a stop", .tier(.aws)) func templates()
        async throws
    {
        try await AWSBench.run { bench in
            let out = NSTemporaryDirectory() + "warm-pool-\(UUID())"
            defer { try? FileManager.default.removeItem(atPath: out) }
            func read(_ path: String) throws -> String {
                try String(contentsOfFile: "\(out)/\(path)", encoding: .utf8).filter { !$0.isWhitespace }
            }
            try await bench.succeed(Self.create)
            let declared = specs(try await bench.succeed("get all -o yaml"), cluster: Self.hooked)
            try await bench.succeed("replace --force -f specs.yaml", input: declared)
            for target in ["terraform", "cloudformation"] {
                try await bench.succeed("update cluster --target \(target) --out \(out) --yes")
            }
            let (terraform, stack) = (try read("kubernetes.tf"), try read("kubernetes.json"))
            #expect(terraform.ranges(of: "warm_pool{max_group_prepared_capacity=4min_size=1").count == 1)
            #expect(terraform.contains(#""aws_autoscaling_lifecycle_hook""kops-warmpool-nodes-demo-example-com""#))
            #expect(stack.contains("AWS::AutoScaling::WarmPool") && stack.contains("AWS::AutoScaling::LifecycleHook"))
            try await AWSBench.lint(templateIn: out)

            let worker = try read("data/aws_launch_template_nodes-demo-example-com_user_data")
            let other = try read("data/aws_launch_template_control-plane-us-east-1c-masters-demo-example-com_user_data")
            #expect(worker.contains(#""hasWarmPool":true"#))
            #expect(worker.ranges(of: "per-boot/nodeup.sh").count == 3 && worker.hasSuffix("per-boot/nodeup.sh"))
            #expect(!other.contains("hasWarmPool") && !other.contains("per-boot"))
        }
    }

    @Test("warmed instances are no machines, and outdated ones go before any machine", .tier(.aws)) func rolling()
        async throws
    {
        try await AWSBench.run { bench in
            let world = try await AWSFleetWorld(bench, zones: ["a"], workers: 1)
            let patience = "--validation-timeout 20s --drain-timeout 20s"
            try await world.edit("ig nodes", "role: Node", "role: Node\n  warmPool: {minSize: 1}")
            try await world.succeed("reconcile cluster --yes \(patience)")
            let old = try #require(try await warmed(bench).first)
            #expect(await !world.verbs.contains("delete"))
            #expect(try await !world.succeed("get instances").contains(old))

            try await world.edit("ig nodes", "role: Node", "role: Node\n  machineType: m5.large")
            #expect(try await world.succeed("reconcile cluster").contains("nodes: delete from the warm pool \(old)"))
            _ = bench.wire.takeCalls()
            try await world.succeed("reconcile cluster --yes \(patience)")
            let calls = bench.wire.takeCalls().filter { ["TerminateInstances", "DetachInstances"].contains($0) }
            #expect(Array(calls.prefix(2)) == ["TerminateInstances", "DetachInstances"])
            #expect(try await !warmed(bench).contains(old))
            #expect(try await !world.succeed("rolling-update cluster").contains("warm pool"))
        }
    }

    @Test("a plan's digest approves the deletion of the warmed instances that it names", .tier(.aws)) func approval()
        async throws
    {
        try await AWSBench.run { bench in
            let world = try await AWSFleetWorld(bench, zones: ["a"], workers: 1)
            func digest() async throws -> String {
                let printed = await world.run("reconcile cluster").exited(0).text
                let found = printed.firstMatch(of: #/--expect-plan [0-9a-f]{64}/#).map { String($0.output) }
                return try #require(found, "\(printed)")
            }
            try await world.edit("ig nodes", "role: Node", "role: Node\n  warmPool: {minSize: 1}")
            try await world.succeed("reconcile cluster --yes --validation-timeout 20s --drain-timeout 20s")
            try await world.edit("ig nodes", "role: Node", "role: Node\n  machineType: m5.large")
            let approved = try await digest()
            #expect(try await digest() == approved)

            let old = try #require(try await warmed(bench).first)
            try await bench.client.call(.ec2, "TerminateInstances", ["InstanceId": [.string(old)]])
            #expect(try await digest() != approved)
        }
    }

    @Test("what AWS or kops would not take is refused by name") func refusals() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        try await bench.succeed(Self.create)
        let base = try await bench.succeed("get all -o yaml")
        let cases: [(specs: String, refusal: String)] = [
            (specs(base, controlPlane: "warmPool: {}"), "spec.warmPool: is only for groups with the role Node"),
            (
                specs(base, cluster: "warmPool: {}", nodes: #"maxPrice: "0.1""#),
                "spec.warmPool: cannot be combined with spec.maxPrice; remove spec.maxPrice, or"
            ),
            (
                specs(base, nodes: "warmPool: {}\n  mixedInstancesPolicy: {}"),
                "spec.warmPool: cannot be combined with spec.mixedInstancesPolicy"
            ),
            (
                specs(base, cluster: "warmPool: {minSize: 3}", nodes: "warmPool: {maxSize: 2}"),
                "spec.warmPool.minSize: 3 is greater than maxSize 2; change one of them"
            ),
            (specs(base, nodes: "warmPool: {maxSize: -1}"), "spec.warmPool.maxSize: must be between 0 and 1000"),
            (specs(base, nodes: "warmPool: {lifecycleHookTimeout: 9}"), "lifecycleHookTimeout: is not supported"),
        ]
        for example in cases {
            let text = await bench.run("replace --force -f specs.yaml", input: example.specs).exited(1).text
            #expect(text.contains(example.refusal), "\(text)")
        }
    }
}
