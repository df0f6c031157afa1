// SPDX-License-Identifier: Apache-2.0
import Core
import NodeTesting
import TestSupport
import Testing

@testable import AWSMachine
@testable import CommandTesting

/// The calls of an update that changes much at once fail in each way; `make test` takes a sample.
///
/// Each round makes the same kinds of changes to the same cluster, and so the same calls.
struct AWSChangeFaultTests {
    private static let keys = [
        "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICmGj6DSTnixhIZp/KJ88vaV+GbHofYLZEpM8usqTFIi\n",
        "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJcB8I8j0UbUYcQ51ljUzJ2fONdyZhj2F5nZt/9hSIew\n",
    ]
    private static let update = "update cluster --yes"
    /// A record, a key pair, a group with its template and its machine, and one machine of the group that shrinks; moto
    /// gives each machine two disks.
    private static let replaced = [
        "api.demo.example.com.", "extra.demo.example.com", "i", "i", "kubernetes.demo.example.com", "lt", "vol", "vol",
        "vol", "vol",
    ]
    private static let sampledWrites = [
        "autoscaling": ["CreateAutoScalingGroup", "CreateOrUpdateTags", "DeleteTags", "UpdateAutoScalingGroup"],
        "ec2": [
            "AuthorizeSecurityGroupIngress", "CreateLaunchTemplate", "CreateLaunchTemplateVersion", "CreateTags",
            "DeleteKeyPair", "DeleteTags", "ImportKeyPair", "ModifyVolume", "RevokeSecurityGroupIngress",
        ],
        "elasticloadbalancing": ["AddTags", "RemoveTags"],
        "route53": ["ChangeResourceRecordSets"],
    ]

    @Test("lost responses do not stop an update, and a killed one is finished by a second", .tier(.aws)) func sample()
        async throws
    {
        try await AWSBench.run { bench in
            try await Self.createCluster(bench)
            var faults = Self.sampledWrites.flatMap { service, actions in
                actions.map { AWSFault(kind: .lostResponse, call: AWSCall(service: service, action: $0, number: 1)) }
            }
            let last = AWSCall(service: "autoscaling", action: "DeleteAutoScalingGroup", number: 1)
            faults.append(AWSFault(kind: .kill, call: last))
            let schedule = AWSFaultSchedule(faults)
            let runs = try await Self.change(in: 1, despite: schedule, bench)
            #expect(runs == 2)
            #expect(schedule.pending == [])
        }
    }

    @Test("whichever call fails, reruns converge", .tier(.soak))
    func everyFault() async throws {
        try await AWSBench.run { bench in
            try await Self.createCluster(bench)
            var round = 1
            let whole = AWSFaultSchedule([])
            try await Self.change(in: round, despite: whole, bench)
            for kind in AWSFault.Kind.allCases {
                let calls = kind.endsTheRun ? whole.calls.filter(Self.isWorthARun) : whole.calls
                let faults = AWSFaultTests.chosen(calls.map { AWSFault(kind: kind, call: $0) })
                var (missed, before) = (faults, Int.max)
                // A rerun reads less, so some reads are only reached in another round.
                while !missed.isEmpty, missed.count < before {
                    let schedule = AWSFaultSchedule(missed, sparesNone: true)
                    round += 1
                    try await Self.change(in: round, despite: schedule, bench)
                    (missed, before) = (schedule.pending, missed.count)
                }
                print("AWS: changes: \(kind) at \(faults.count - missed.count) of \(faults.count); missed: \(missed)")
                #expect(missed.filter(\.call.isWrite) == [])
                #expect(missed.count * 20 <= faults.count)
            }
        }
    }

    /// A run that ends at a read leaves what one that ends at a write does, so only those that ``AWSFaultTests`` lacks count.
    private static func isWorthARun(_ call: AWSCall) -> Bool {
        call.isWrite || call.number == 1 && (call.service == "route53" || call.action == "DescribeKeyPairs")
    }

    private static func createCluster(_ bench: AWSBench) async throws {
        _ = try await bench.createHostedZone("example.com")
        try await bench.succeed(
            "create cluster --zones us-east-1a --dns-zone example.com --api-loadbalancer-type public"
                + " --cloud-labels a=b --ssh-access 192.0.2.0/24 --ssh-public-key key",
            input: keys[1]
        )
        try await bench.succeed("create ig more")
        try await declare(0, bench)
        try await bench.succeed(update)
    }

    private static func declare(_ round: Int, _ bench: AWSBench) async throws {
        try await bench.succeed("unset cluster spec.cloudLabels spec.sshAccess")
        try await bench.succeed(
            "set cluster spec.cloudLabels.round\(round)=a spec.sshAccess=192.0.2.\(round)/32"
                + " spec.masterPublicName=api-\(round).demo.example.com"
                + " spec.etcdClusters[0].etcdMembers[0].volumeSize=\(20 + round)"
        )
        for (group, size) in [("nodes", 1 + round % 2), ("more", 2 - round % 2)] {
            try await bench.succeed("set ig \(group) spec.minSize=\(size) spec.maxSize=\(size)")
        }
        try await bench.succeed("create ig extra-\(round) --set spec.minSize=1 --set spec.maxSize=1")
        try await bench.succeed("delete sshpublickey --yes")
        try await bench.succeed("create sshpublickey -i key", input: keys[round % 2])
    }

    /// Makes the changes of a round, checks that nothing is doubled or lost, and returns the number of runs.
    @discardableResult
    private static func change(in round: Int, despite schedule: AWSFaultSchedule, _ bench: AWSBench) async throws -> Int
    {
        let before = try await bench.left(withParts: true)
        var versions = try await templateVersions(bench).mapValues { $0 + 1 }
        versions["extra-\(round - 1).demo.example.com"] = nil
        versions["extra-\(round).demo.example.com"] = 1
        try await declare(round, bench)
        let runs = try await converge(deleting: "extra-\(round - 1)", despite: schedule, bench)

        let story: Comment = "round \(round), \(schedule)"
        let after = try await bench.left(withParts: true)
        #expect(kinds(of: AWSFaultTests.surplus(of: before, over: after)) == replaced, story)
        #expect(kinds(of: AWSFaultTests.surplus(of: after, over: before)) == replaced, story)
        #expect(try await templateVersions(bench) == versions, story)
        #expect(try await bench.succeed("update cluster") == "No changes need to be applied\n", story)
        return runs
    }

    /// Deleting a group applies all other changes as well; it can be repeated for as long as anything is left of it.
    private static func converge(
        deleting group: String,
        despite schedule: AWSFaultSchedule,
        _ bench: AWSBench
    ) async throws -> Int {
        var (line, runs) = ("delete instancegroup \(group) --yes", 0)
        while true {
            runs += 1
            let result = await FaultyProcess(in: bench, schedule: schedule).run(line)
            let struck = schedule.endRun()
            let story: Comment = "\(line), in this run \(struck): \(result.text)"
            let denied = struck.filter { $0.kind == .denial }.map { #""Action": "\#($0.call.permission)""# }
            let isExplained = denied.isEmpty || denied.contains { result.notes.contains($0) }
            #expect(isExplained, story)
            if result.code == 0 { return runs }
            if result.notes.contains("there is no instance group \(group)") {
                let left = try await templateVersions(bench)
                try #require(line != update && left["\(group).demo.example.com"] == nil, story)
                line = update
            } else {
                try #require(struck.contains { $0.kind != .throttling }, story)
            }
        }
    }

    /// The latest version of each launch template.
    private static func templateVersions(_ bench: AWSBench) async throws -> [String: Int] {
        let listed = try await bench.client.list("launchTemplates", .ec2, "DescribeLaunchTemplates", [:])
        return listed.reduce(into: [:]) { $0[$1["launchTemplateName"]] = Int($1["latestVersionNumber"]) }
    }

    /// Without IDs, rounds and fingerprints.
    private static func kinds(of resources: [String]) -> [String] {
        let plain = resources.map { $0.replacing(/-\d+\./, with: ".").replacing(/-[0-9a-f:]{47}$/, with: "") }
        return AWSFaultTests.census(of: plain)
    }
}
