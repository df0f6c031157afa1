// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import Foundation
import KubeAPI
import TestSupport
import Testing

@testable import CommandTesting

/// `toolbox move-claim` between real directories.
@Suite(.tier(.integration)) struct ClaimMoveTests {
    private struct Killed: Error {}

    private let site: ClaimSite

    init() async throws {
        site = try await ClaimSite()
        try site.write()
    }

    private func expectUnchanged(at source: SourceLocation = #_sourceLocation) {
        #expect(site.kube.changes.allSatisfy { $0.path.contains("dryRun") }, sourceLocation: source)
        #expect(!FileManager.default.fileExists(atPath: site.root + "/rack1"), sourceLocation: source)
    }

    private func change(_ kind: String, _ path: String, to value: JSONValue) {
        site.kube.edit(kind) { $0[0] = $0[0].setting(path, to: value) }
    }

    /// Leaves a move whose program has died before some request.
    private func interrupt(before method: String, _ path: String) async {
        let death = Bench.Recorder()
        site.kube.hooks.before = { request in
            if request.method == method, request.path.hasSuffix(path) { death.add(request.path) }
            if !death.all.isEmpty { throw Killed() }
        }
        await site.move().exited(1)
        site.kube.hooks.before = { _ in }
        site.reconcile()
    }

    @Test func theDataAndTheVolumeArriveAsTheyWere() async throws {
        let fill = #"""
            mkdir -p base/empty; echo a > base/table; ln base/table hard; ln -s /nowhere soft; mkfifo pipe
            truncate -s 16M sparse; echo b > "$(printf 'odd\n\377')"; touch -d 2001-02-03 base/table base
            [ "$(id -u)" != 0 ] || chown -R 999:70000 base
            chmod 2750 base; chmod 777 .
            python3 -c 'import os; os.setxattr("hard", "user.sum", b"\0\1")'
            """#
        let look = #"""
            find . ! -type d -printf '%p %s %n %l\n' -o -printf '%p\n' | sort; cat hard; [ "$(stat -c %b sparse)" -lt 99 ]
            find . -printf '%p %y %m %U %G %T@\n' | sort; python3 -c 'import os; print(os.getxattr("hard", "user.sum"))'
            """#
        try await site.run(fill, on: "rack2")
        let before = try await site.run(look, on: "rack2")
        change("persistentvolumes", "metadata.annotations", to: ["kopslite.io/discard": "true"])

        #expect(await site.move(to: "rack1", "").exited(0).output.contains("from rack2 to rack1"))
        expectUnchanged()
        await site.move().exited(0)
        #expect(try await site.run(look, on: "rack1") == before)
        #expect(site.openMachine == "rack1" && !site.has("rack2"))
        #expect(site.drafts(on: "rack1") + site.drafts(on: "rack2") == [] && site.kube["configmaps"].isEmpty)
        let volume = try #require(site.volume)
        #expect(volume.member(at: "spec.persistentVolumeReclaimPolicy")?.string == "Delete")
        #expect(volume.member(at: "metadata.labels.tier")?.string == "gold")
        #expect(volume.annotation("pv.kubernetes.io/provisioned-by") == "rancher.io/local-path")
        #expect(volume.annotation("local.path.provisioner/selected-node") == "rack1")
        #expect(volume.annotation("kopslite.io/discard") == nil && volume.annotation("kopslite.io/move") == nil)
        #expect(await site.move().exited(0).output.contains("is on rack1 already"))
    }

    @Test func aDirectoryThatNoProvisionerHasMadeStaysAndIsNamed() async throws {
        site.kube.edit("persistentvolumes") { $0[0]["metadata"]?["annotations"] = [:] }
        #expect(await site.move().exited(0).notes.contains("stays in \(ClaimSite.directory) on rack2"))
        #expect(site.isWhole(on: "rack1") && site.isWhole(on: "rack2"))
        await site.move(to: "rack2").expectRefusal("a move overwrites nothing")
    }

    @Test(arguments: [
        ("", "kubectl delete pod/db-0 --namespace shop"),
        ("apps/v1 ReplicaSet", "kubectl scale deployment/web --namespace shop --replicas 0"),
        ("apps/v1 StatefulSet", #"{"whenScaled":"Retain"}"#), ("apps/v1 DaemonSet", "kubectl patch daemonset/db"),
        ("batch/v1 Job", "kubectl patch cronjob/nightly"), ("example.com/v1 Postgres", "through the Postgres db"),
    ])
    func aPodIsStoppedThroughItsOwner(owner: String, remedy: String) async throws {
        func reference(_ type: String, _ name: String) -> JSONValue {
            let words = type.split(separator: " ").map { JSONValue.string(String($0)) }
            return ["apiVersion": words[0], "kind": words[1], "name": .string(name), "controller": true]
        }
        func object(ownedBy owners: JSONValue...) -> JSONValue {
            ["metadata": ["name": "db", "namespace": "shop", "ownerReferences": .array(owners)]]
        }
        site.kube["replicasets"] = [object(ownedBy: reference("apps/v1 Deployment", "web"))]
        site.kube["jobs"] = [object(ownedBy: reference("batch/v1 CronJob", "nightly"))]
        site.kube["statefulsets"] = [
            object().setting("spec.persistentVolumeClaimRetentionPolicy.whenScaled", to: "Delete")
        ]
        site.kube.pods = [ClaimSite.pod(on: "rack2", owner: owner.isEmpty ? .none : .some(reference(owner, "db")))]
        await site.move().expectRefusal("the pod db-0 on rack2 uses shop/data", remedy)
        expectUnchanged()
    }

    @Test func podsThatHaveEndedOrHaveNoNodeDoNotCount() async throws {
        site.kube.pods = [ClaimSite.pod(on: "rack2", phase: "Succeeded"), ClaimSite.pod(on: nil, phase: "Pending")]
        await site.move().exited(0)
        #expect(site.openMachine == "rack1")
    }

    @Test func aPodThatComesJustBeforeTheVolumeIsClosedKeepsItsClaim() async throws {
        site.kube.hooks.before = { [kube = site.kube] request in
            if request.method == "PATCH" { kube.pods = [ClaimSite.pod(on: "rack2", phase: "Pending")] }
        }
        await site.move().expectRefusal("the pod db-0 on rack2 uses shop/data")
        #expect(site.openMachine == "rack2" && !site.has("rack1") && site.kube["configmaps"].isEmpty)
    }

    @Test func aPodThatWasBoundToTheSourceMeanwhileIsNamed() async throws {
        let result = await site.move { [site] step, command in
            if step == "copy" { site.kube.pods = [ClaimSite.pod(on: "rack2", phase: "Pending")] }
            if ["copy", "digest", "place"].contains(step) { #expect(site.openMachine == nil) }
            return try await command()
        }
        #expect(result.exited(0).notes.contains("kubectl delete pod db-0 --namespace shop"))
    }

    @Test(arguments: ["bytes=10", "bytes=99999999\nfiles=1", "bytes=15000001\nkubelet=100000000"])
    func aTargetWithoutRoomIsRefused(answer: String) async throws {
        let result = await site.move { step, command in
            step == "target" ? Execution(status: 0, standardOutput: Array(answer.utf8)) : try await command()
        }
        result.expectRefusal("rack1 has no room")
        expectUnchanged()
    }

    @Test func otherBadInputChangesNothing() async throws {
        await site.move(to: "rack9").expectRefusal("there is no machine rack9", "rack1, rack2")
        await site.move(to: "rack1", "--yes --namespace other").expectRefusal("there is no claim other/data")
        await site.move(to: "rack1", "--yes --namespace a/b").expectRefusal("no claim can be called")
        let silent = Execution(status: 255, standardOutput: [], standardError: Array("Connection refused".utf8))
        await site.move { _, _ in silent }.expectRefusal("Connection refused", "needs ssh")
        change("nodes", "status.conditions", to: [["type": "Ready", "status": "Unknown"]])
        await site.move().expectRefusal("rack1 is not ready")
        change("persistentvolumes", "metadata.finalizers", to: ["example.com/hold"])
        await site.move().expectRefusal("example.com/hold")
        site.kube.edit("persistentvolumes") { $0[0]["spec"] = ["nfs": ["server": "nas", "path": "/data"]] }
        await site.move().expectRefusal("shop/data is not local")
        expectUnchanged()
    }

    @Test(arguments: ["printf x > rows", "chmod 700 rows", "touch more", "rm rows"])
    func aCopyThatDiffersIsDroppedAndTheSourceOpened(damage: String) async throws {
        let result = await site.move { [site] step, command in
            let end = try await command()
            if step == "copy" {
                let draft = "cd ../../../../rack1/opt/claims/.kopslite-move-*"
                try await site.run(#"\#(draft); \#(damage); touch -c -r "$0/rows" rows; touch -r "$0" ."#, on: "rack2")
            }
            return end
        }
        result.expectRefusal("differs from the source")
        #expect(site.openMachine == "rack2" && site.isWhole(on: "rack2"))
        #expect(!site.has("rack1") && site.drafts(on: "rack1") == [])
    }

    @Test func anUnfinishedMoveCanBeGivenUpWithoutItsTarget() async throws {
        await interrupt(before: "POST", "/persistentvolumes")
        #expect(site.kube["persistentvolumes"].isEmpty)
        await site.move(to: "rack9").expectRefusal("is moving from rack2 to rack1 already", "--to rack2")
        site.kube.edit("nodes") { $0.removeFirst() }
        await site.move().expectRefusal("there is no machine rack1", "--to rack2")
        let result = await site.move(to: "rack2") { _, _ in Execution(status: 255) }
        #expect(result.exited(0).notes.contains("a copy may stay"))
        #expect(site.openMachine == "rack2" && site.isWhole(on: "rack2"))
    }

    @Test func whatAPodHasWrittenOnTheTargetIsNeverReplaced() async throws {
        let lost = await site.move { [site] step, command in
            guard step == "clear", site.openMachine == "rack1" else { return try await command() }
            throw Killed()
        }
        lost.expectRefusal("has arrived")
        try site.write()
        await site.move(to: "rack2").expectRefusal("pods may have written")
        // Without its volume, the move looks like one that has not come so far.
        site.kube["persistentvolumes"] = []
        await site.move().expectRefusal("a move overwrites nothing")
        #expect(site.openMachine == nil && site.isWhole(on: "rack1") && site.has("rack2"))
    }

    @Test func aMoveThatIsGivenUpMeanwhileDoesNotSwitch() async throws {
        let result = await site.move { [site] step, command in
            let end = try await command()
            if step == "place" {
                await site.move(to: "rack2").exited(0)
                try site.write()
            }
            return end
        }
        result.expectRefusal("somebody else has changed the volume")
        #expect(site.openMachine == "rack2" && site.isWhole(on: "rack2"))
    }

    @Test func backupsCountTheClaimsOrSayThatTheyCannot() async throws {
        let backups = "etcd backups demo.example.com"
        site.kube["persistentvolumeclaims"] += [["metadata": ["name": "pending"], "spec": [:]]]
        #expect(await site.run(backups).exited(0).output.contains("The data of 1 claim is in no backup"))
        site.kube.hooks.before = { throw $0.refusal(503, "ServiceUnavailable", "etcd is down") }
        let result = await site.run(backups).exited(0)
        #expect(result.notes.contains("cannot be counted") && !result.output.contains("claim"), "\(result.text)")
    }
}
