// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import Platform
import StateStore
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting
@testable import Protokube

/// The queue, rules and hooks of `nodeTerminationHandler`, against moto.
struct AWSTerminationTests {
    private static let create = "create cluster --zones us-east-1c"
    private static let field = "set cluster spec.nodeTerminationHandler"
    private static let cluster = "demo.example.com"
    private static let queue = "demo-example-com-nth"
    private static let rules = ["ASGLifecycle", "InstanceScheduledChange", "InstanceStateChange", "SpotInterruption"]
        .map { "demo.example.com-\($0)" }

    /// The rules and the queue that moto has.
    private func present(_ bench: AWSBench) async throws -> Set<String> {
        Set(try await bench.left().filter { $0 == Self.queue || $0.hasPrefix("\(Self.cluster)-") })
    }

    private func hooks(_ bench: AWSBench) async throws -> [String] {
        let group: JSONValue = ["AutoScalingGroupName": "nodes.demo.example.com"]
        let answer = try await bench.client.call(.autoscaling, "DescribeLifecycleHooks", group)
        return answer.list("LifecycleHooks").map { $0["LifecycleHookName"] }
    }

    @Test("they cost nothing until they are turned on, converge, deliver, and go again", .tier(.aws)) func life()
        async throws
    {
        try await AWSBench.run { bench in
            try await bench.succeed("\(Self.create) --set spec.nodeTerminationHandler.enabled=false")
            try await bench.converge()
            #expect(Set(bench.wire.takeCalls()).isDisjoint(with: ["GetQueueUrl", "DescribeRule"]))

            try await bench.succeed("\(Self.field).enabled=true")
            try await bench.converge()
            #expect(try await present(bench) == Set(Self.rules + [Self.queue]))
            #expect(try await hooks(bench) == ["nodes-NTHLifecycleHook"])
            try await delivery(bench)

            try await bench.succeed("\(Self.field).enabled=false")
            try await bench.converge()
            #expect(try await present(bench).isEmpty)
            #expect(try await hooks(bench).isEmpty)

            try await bench.succeed("\(Self.field).enabled=true")
            try await bench.succeed("\(Self.field).enableRebalanceDraining=true")
            try await bench.converge()
            try await bench.succeed("\(Self.field).enableSpotInterruptionDraining=false")
            try await bench.succeed("set cluster spec.cloudLabels.team=a")
            try await bench.converge()
            let changed = Array(Self.rules.dropLast()) + ["\(Self.cluster)-RebalanceRecommendation", Self.queue]
            #expect(try await present(bench) == Set(changed))

            for key in try await bench.store.list(ClusterLayout(clusterName: Self.cluster).root()) {
                try await bench.store.remove(key, when: .always)
            }
            try await bench.succeed("delete cluster --external --region us-east-1 --yes")
            #expect(try await bench.left() == [])
        }
    }

    /// Events pass the rules and the queue; moto terminates a machine that is let past its hook.
    private func delivery(_ bench: AWSBench) async throws {
        let aws = bench.client
        let worker = try #require(try await aws.instances(of: Self.cluster).first { $0.role == .node }).id
        for instance in ["i-0123456789abcdef0", worker] {
            let entry: JSONValue = [
                "Source": "aws.autoscaling", "DetailType": "EC2 Instance-terminate Lifecycle Action",
                "Detail": .string(#"{"EC2InstanceId": "\#(instance)", "LifecycleHookName": "nodes-NTHLifecycleHook"}"#),
            ]
            try await aws.json(.events, "PutEvents", ["Entries": [entry]])
        }
        let drained = SharedValue<[String]>()
        let handler = TerminationHandler(
            source: TerminationQueue(Self.queue, of: Self.cluster, client: aws),
            cordon: { _, _ in },
            drain: { machine, _, _ in
                drained.value = (drained.value ?? []) + [machine.id]
                return nil
            },
            uncordon: { _, _ in },
            now: { Date() },
            log: { _ in }
        )
        try await handler.run()
        #expect(drained.value == [worker])
        let running = try await aws.instances(of: Self.cluster).map(\.id)
        #expect(!running.contains(worker))
        let query: JSONValue = ["QueueUrl": .string(Self.queue), "AttributeNames": ["All"]]
        let counts = try await aws.json(.queues, "GetQueueAttributes", query)["Attributes"]
        #expect(counts?["ApproximateNumberOfMessagesNotVisible"]?.string == "0")
    }

    @Test("what a failed update has created is still deleted", .tier(.aws)) func interrupted() async throws {
        try await AWSBench.run { bench in
            try await bench.succeed(Self.create)
            try await bench.succeed("\(Self.field).enabled=true")
            bench.wire.inject(AWSWire.Faults(denied: "PutTargets"))
            #expect(await bench.run("update cluster --yes").code != 0)
            #expect(try await present(bench).contains(Self.queue))
            bench.wire.inject(AWSWire.Faults())
            try await bench.succeed("delete cluster --yes")
            #expect(try await bench.left() == [])
        }
    }

    @Test("templates have them, and somebody else's rule is not overwritten", .tier(.aws)) func templates() async throws
    {
        try await AWSBench.run { bench in
            let out = NSTemporaryDirectory() + "templates-\(UUID())"
            defer { try? FileManager.default.removeItem(atPath: out) }
            try await bench.succeed(Self.create)
            try await bench.succeed("\(Self.field).enabled=true")
            for target in ["terraform", "cloudformation"] {
                try await bench.succeed("update cluster --target \(target) --out \(out) --yes")
            }
            let parts = [
                "kubernetes.tf": ["aws_sqs_queue", "aws_cloudwatch_event_target", "aws_autoscaling_lifecycle_hook"],
                "kubernetes.json": [
                    "AWS::SQS::QueuePolicy", "AWS::Events::Rule", "AWS::AutoScaling::LifecycleHook",
                    "arn:aws:events:us-east-1:123456789012:rule/demo.example.com-*", "sqs:ReceiveMessage",
                ],
            ]
            for (file, expected) in parts {
                let text = try String(contentsOfFile: "\(out)/\(file)", encoding: .utf8)
                for part in expected { #expect(text.contains(part), "\(file)") }
            }
            try await AWSBench.lint(templateIn: out)

            let theirs: JSONValue = ["Name": .string(Self.rules[0]), "EventPattern": #"{"source": ["theirs"]}"#]
            try await bench.client.json(.events, "PutRule", theirs)
            await bench.run("update cluster").expectRefusal("belongs to somebody else")
        }
    }

    @Test("fields without an effect are refused by name") func refusals() async throws {
        let bench = AWSBench(endpoint: "http://127.0.0.1:1")
        try await bench.succeed(Self.create)
        // As in kops, the section alone turns it on.
        for setting in [".enableRebalanceDraining=true", "={}"] {
            try await bench.succeed(Self.field + setting)
            let cluster = try await ClusterRepository(store: bench.store).existing("demo.example.com")
            #expect(cluster.spec.terminationHandler != nil)
        }
        try await bench.succeed("\(Self.field).enabled=false")
        try await bench.succeed("\(Self.field).enabled=true")
        await bench.run("\(Self.field).podTerminationGracePeriod=-2").expectRefusal(
            "podTerminationGracePeriod: must be"
        )
    }
}
