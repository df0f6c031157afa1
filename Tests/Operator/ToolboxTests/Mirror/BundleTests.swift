// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// A laptop with the official sites and a stand-in for skopeo, and a site that has only what a bundle brings.
private struct Scene {
    static let update = "update cluster demo.example.com"
    let folder = NSTemporaryDirectory() + "bundle-\(UUID())"
    var laptop = Bench(), site = Bench()

    /// It writes an image's name as its archive. The registry has what the file `registry` lists, unless there is a file `down`.
    private var skopeo: String {
        """
        #!/bin/sh
        cd \(folder); PATH=/usr/bin:/bin; echo "$*" >> calls; for word; do from=$to to=$word; done
        [ ! -e down ] || { echo "level=fatal msg=\\"connection refused$(cat down)\\"" >&2; exit 1; }
        case $to in
            docker-archive:*) to=${to#*:}; echo "$from" > "${to%%:*}" ;;
            *) grep -qs YTpzZWNyZXQ= "${REGISTRY_AUTH_FILE:-login}" || { echo unauthorized >&2; exit 1; }
               if [ "$from" = --raw ]; then grep -qsx "$to" registry || { echo manifest unknown >&2; exit 1; }; else echo "$to" >> registry; fi ;;
        esac
        """
    }

    init(_ options: String = "") async throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try write(skopeo, to: "skopeo")
        try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: "\(folder)/skopeo")
        var files = [
            "kopslite/linux/amd64/nodeup", "kopslite/linux/amd64/protokube",
            "binaries/etcd/v3.5.30/etcd-v3.5.30-linux-amd64.tar.gz",
        ]
        files.append("binaries/cni-plugins/v1.1.1/cni-plugins-linux-amd64-v1.1.1.tgz")
        for name in [
            "kubelet", "kubectl", "kube-apiserver.tar", "kube-controller-manager.tar", "kube-scheduler.tar",
            "kube-proxy.tar",
        ] {
            files += ["1.34.0", "1.34.3"].map { "v\($0)/bin/linux/amd64/\(name)" }
        }
        for path in files {
            try write(path, to: "official/\(path)")
            try write(path.utf8.sha256, to: "official/\(path).sha256")
        }
        laptop.directory = folder
        laptop.environment.merge(["PATH": folder, "KOPSLITE_CACHE": "\(folder)/cache"]) { $1 }
        site.environment["PATH"] = folder
        site.keyringDirectory = "\(folder)/keys"
        try await laptop.succeed(
            "create cluster demo.example.com --zones local-a --node-count 1 --kubernetes-version 1.34.0 --etcd-version 3.5.30"
                + " --set metadata.annotations.kopslite.io/cni-plugins=1.1.1 --file-repository file://\(folder)/official \(options)"
        )
    }

    static func using(_ options: String = "", _ body: (inout Scene) async throws -> Void) async throws {
        var scene = try await Scene(options)
        defer { try? FileManager.default.removeItem(atPath: scene.folder) }
        try await body(&scene)
    }

    func write(_ text: String, to name: String) throws {
        let file = URL(fileURLWithPath: "\(folder)/\(name)")
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: file)
    }

    func read(_ name: String) throws -> String { try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8) }
    var bundle: String { "bundle demo.example.com --out \(folder)/b" }

    mutating func carry() async throws {
        try await laptop.succeed(bundle)
        site.files["cluster.yaml"] = try read("b/cluster.yaml")
        try await site.succeed("create -f cluster.yaml")
    }

    func published(_ group: String = "nodes") async throws -> NodeConfig {
        try #require(try await CurrentConfiguration(of: "demo.example.com", in: site.repository)?.nodes[group])
    }
}

@Suite(.tier(.integration)) struct BundleTests {
    private static let pause = "registries/amd64/registry.k8s.io/pause_3.10.1.tar"

    @Test func aSiteLoadsEveryImageAndTakesTheNextBundleWithoutAskingAnybody() async throws {
        try await Scene.using("--set spec.hooks[0].execContainer.image=quay.io/a/b:1@sha256:0a") { scene in
            try await scene.carry()
            try scene.write(#"{"assets": []}"#, to: "b/assets/assets.lock.json")
            #expect(try scene.read("b/packages.txt").contains("\ncontainerd\n"))
            #expect(await !scene.site.run(Scene.update, "--yes").exited(0).notes.contains("image"))
            let config = try await scene.published()
            #expect(config.assets["pause"]?.image == "registry.k8s.io/pause:3.10.1" && config.endsAtMirrors == true)
            for image in [
                "registry.k8s.io/coredns/coredns:v1.12.1", TrafficOptions.defaultImage, "quay.io/a/b@sha256:0a",
            ] {
                #expect(config.assets[image]?.image == image)
            }

            try await scene.laptop.succeed("set cluster demo.example.com spec.kubernetesVersion=1.34.3")
            #expect(try await !scene.laptop.succeed(scene.bundle).contains("create -f"))
            try await scene.site.succeed(
                "set cluster demo.example.com spec.kubernetesVersion=1.34.3",
                Scene.update + " --yes"
            )
            #expect(scene.site.fileRepository.requests.all.isEmpty)
        }
    }

    @Test func everyImageThatCannotBeFetchedIsNamed() async throws {
        try await Scene.using { scene in
            try scene.write("", to: "down")
            await scene.laptop.refuse(
                scene.bundle,
                saying: "pause:3.10.1",
                "coredns",
                "busybox",
                "connection refused",
                "skopeo or crane"
            )
            scene.laptop.environment["PATH"] = nil
            await scene.laptop.refuse(scene.bundle, saying: "pause:3.10.1", "neither skopeo nor crane")
            #expect(!FileManager.default.fileExists(atPath: "\(scene.folder)/b/cluster.yaml"))
        }
    }

    @Test(arguments: [pause, "v1.34.0/bin/linux/amd64/kubelet"], ["missing", "changed", "relisted"])
    func aDamagedFileIsRefusedByNameUntilTheBundleIsMadeAgain(path: String, damage: String) async throws {
        try await Scene.using { scene in
            try await scene.carry()
            let (file, digest) = ("b/assets/\(path)", try scene.read("b/assets/\(path)").utf8.sha256)
            let other = String(try scene.read(file).reversed())
            try scene.write(other, to: file)
            if damage == "missing" { try FileManager.default.removeItem(atPath: "\(scene.folder)/\(file)") }
            if damage == "relisted" {
                let lock = "b/assets/assets.lock.json"
                try scene.write(scene.read(lock).replacing(digest, with: other.utf8.sha256), to: lock)
                try scene.write(other.utf8.sha256, to: file + ".sha256")
            }
            await scene.site.refuse(Scene.update, "--yes", saying: path)
            try await scene.laptop.succeed(scene.bundle)
            #expect(try scene.read(file).utf8.sha256 == digest)
            try await scene.site.succeed(Scene.update + " --yes")
        }
    }

    @Test func aPlanNamesWhatTheRegistryLacksOrThatItCouldNotAsk() async throws {
        try await Scene.using("--set spec.assets.containerRegistry=r.example") { scene in
            try await scene.carry()
            #expect(await scene.site.run(Scene.update).notes.contains("could not ask the registry for r.example/"))
            try scene.write(": docker-credential-x: executable file not found in PATH", to: "down")
            #expect(await scene.site.run(Scene.update).notes.contains("could not ask the registry for r.example/"))
            try FileManager.default.removeItem(atPath: "\(scene.folder)/down")
            scene.site.files["login.json"] = #"{"auths": {"r.example": {"#
            await scene.site.refuse(
                "create secret dockerconfig --name demo.example.com -f login.json",
                saying: "no JSON"
            )
            scene.site.files["login.json"] = #"{"auths": {"r.example": {"username": "a", "password": "secret"}}}"#
            try await scene.site.succeed("create secret dockerconfig --name demo.example.com -f login.json")
            #expect(
                await scene.site.run(Scene.update).notes.contains(
                    "the registry lacks r.example/coredns-coredns:v1.12.1, "
                )
            )

            try await scene.site.succeed("get assets demo.example.com --images --copy")
            #expect(await !scene.site.run(Scene.update, "--yes").exited(0).notes.contains("registry"))
            #expect(try !scene.read("calls").contains("secret") && scene.read("calls").contains("copy docker-archive:"))
            let config = try await scene.published("control-plane-local-a")
            #expect(
                config.assets["kube-proxy"]?.image == "r.example/kube-proxy:v1.34.0" && config.assets["pause"] == nil
            )
            #expect(config.assets["kube-scheduler"] != nil && config.images?.keys.sorted() == ["kube-dns", "pause"])
        }
    }

    @Test func anArchiveThatCannotBeLookedUpIsNotTakenForAbsent() async throws {
        try await Scene.using { scene in
            try await scene.carry()
            try scene.write(#"{"assets": []}"#, to: "b/assets/assets.lock.json")
            try scene.write("<html>", to: "b/assets/\(Self.pause).sha256")
            await scene.site.refuse(Scene.update, "--yes", saying: Self.pause + ".sha256 contains no SHA-256")
        }
    }

    @Test func aCopyKeepsWhatTheMirrorLists() async throws {
        try await Scene.using { scene in
            let entry = #"{"name": "pause", "kind": "image", "path": "images/p.tar", "sha256": "0", "version": "mine"}"#
            try scene.write(#"{"assets": [\#(entry)]}"#, to: "m/assets.lock.json")
            try await scene.laptop.succeed("get assets demo.example.com --copy --to file://\(scene.folder)/m")
            let listed = try JSONValue(parsing: Array(scene.read("m/assets.lock.json").utf8))["assets"]?.array
            #expect(try listed?.first == JSONValue(parsing: Array(entry.utf8)) && listed?.count == 11)
        }
    }
}
