// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import ClusterState
import Core
import Foundation
import PKI
import StateStore
import SystemPackage
import TestSupport
import Testing

@testable import CommandTesting

@Suite(.tier(.integration)) struct OwnKeysTests {
    private let name = "demo.example.com"

    private func declared() async throws -> Bench {
        var bench = try await Bench.withCluster(
            "--zones local-a --kubernetes-version 1.20.2 --file-repository \(RepositoryHTTP.url)"
        )
        bench.environment["KOPS_CLUSTER_NAME"] = name
        let authority = try KeysetGenerator.certificateAuthority(name: "own", commonName: "own", now: bench.now)
        let leaf = try CertificateIssuer(keyset: authority).issue(
            CertificateProfile(commonName: "a", usages: [.client]),
            now: bench.now
        )
        let expired = try KeysetGenerator.certificateAuthority(name: "old", commonName: "old", now: bench.now - 1e9)
            .pairs[0]
        bench.files["ca.crt"] = authority.bundle
        bench.files["ca.key"] = "a remark\n" + (authority.pairs[0].privateKey ?? "").replacing("\n", with: "\r\n")
        bench.files["leaf"] = leaf.certificate + leaf.privateKey
        bench.files["old"] = expired.certificate + (expired.privateKey ?? "")
        return bench
    }

    @Test func aNewClusterTakesTheOperatorsCA() async throws {
        let bench = try await declared()
        let line = "create keypair kubernetes-ca --primary --cert ca.crt --key ca.key"
        try await bench.output(of: line)
        try await bench.output(of: "create keypair service-account --primary --key ca.key")
        try await bench.output(of: "update cluster --yes")
        let config = try await CurrentConfiguration(of: name, in: bench.repository)?.nodes["nodes"]
        #expect(config?.certificateAuthorities["kubernetes-ca"] == bench.files["ca.crt"])
        #expect(await bench.run(line).code == 1)
    }

    @Test(arguments: [
        ("--cert ca.crt --key leaf", "does not fit"), ("--cert leaf --key leaf", "is not a CA"),
        ("--cert old --key old", "only valid from"),
        ("--cert ca.key --key ca.key", "no certificate was found"), ("--cert ca.crt", "needs its private key"),

    ])
    func aBadPairWritesNothing(options: String, reason: String) async throws {
        let bench = try await declared()
        let before = try await bench.store.list(StoreKey(name))
        await bench.refuse("create keypair kubernetes-ca --primary \(options)", saying: reason)
        #expect(try await bench.store.list(StoreKey(name)) == before)
    }

    @Test func allKeysetsAreRotatedTogether() async throws {
        try await Bench.atHome { bench, _ in
            func ids(_ options: String = "") async throws -> Set<String> {
                Set(
                    try await bench.asKops.json(of: "get keypairs \(options)").array?.compactMap { $0["id"]?.string }
                        ?? []
                )
            }
            let old = try await ids()
            bench.now += 60
            for step in ["create", "promote", "promote", "distrust"] {
                try await bench.output(of: "\(step) keypair all --force")
                try await bench.output(of: "update cluster --yes")
            }
            let new = try await ids()
            #expect(new.count == KeysetName.controlPlane.count && new.isDisjoint(with: old))
            #expect(try await ids("--distrusted") == old.union(new))
            #expect(try await ids("apiserver-aggregator-ca").count == 1)
        }
    }

    @Test func aKeyringIsReadFromAPipeButNeverWrittenToIt() async throws {
        try await Bench.withOwnKeyring { bench in
            let pipe = try FileDescriptor.pipe()
            defer { try? pipe.readEnd.close() }
            let keyring = try await bench.repository.secrets(of: name).keyring.encoded()
            _ = try pipe.writeEnd.closeAfter { try pipe.writeEnd.writeAll(keyring) }
            let options = "--name \(name) --keyring /dev/fd/\(pipe.readEnd.rawValue)"
            try await bench.output(of: "set cluster spec.kubelet.maxPods=7 \(options)")
            #expect(try await bench.output(of: "update cluster --yes \(options)").contains("publish generation 2"))
            await bench.refuse("create keypair signing --force \(options)", saying: "which is a pipe")
        }
    }
}
