// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import NodeTesting
import PKI
import StateStore
import Testing

@testable import ClusterState
@testable import Nodeup

extension Bench {
    static let admittedWorker = "i-0123456789abcdef0"

    func admission() throws -> Admission {
        try Admission(of: Self.admittedWorker, in: store, layout: ClusterLayout(clusterName: "demo.example.com"))
    }

    /// What the control plane gives a worker that it admits.
    func keys(ofInstance name: String) async throws -> IssuedKeys {
        let secrets = try await repository.secrets(of: "demo.example.com")
        var keys = try RoleKeys(secrets.keyring).keys(ofInstance: name, as: .node)
        let issuer = try await CertificateIssuer(keyset: secrets.keyset(KeysetName.kubernetes).keyset)
        keys.machine.joinCertificate = try issuer.joinCertificate(of: name, now: now)
        return keys
    }

    /// Publishes the first generation of demo.example.com in a cloud that admits its workers, and creates nothing there.
    static func withAdmission() async throws -> Bench {
        var bench = Bench(store: TestStore(url: "s3://state"))
        bench.environment["KOPS_STATE_STORE"] = "s3://state"
        let line =
            "create cluster demo.example.com --zones us-east-1a --target store --yes --file-repository \(RepositoryHTTP.url)"
        try await bench.succeed(DefaultAddons.leavingOut(in: line).joined(separator: " "))
        return bench
    }
}
