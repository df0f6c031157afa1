// SPDX-License-Identifier: Apache-2.0

extension Cluster {
    /// What is wrong with the public keys for SSH that the cluster would have.
    package func errors(of credentials: [SSHCredential], in cloud: any CloudRules) -> [SpecError] {
        credentials.compactMap { credential in
            problem(of: credential, first: credentials[0], in: cloud).map {
                SpecError(subject: "SSHCredential \(credential.metadata.name)", problems: [$0])
            }
        }
    }

    private func problem(of credential: SSHCredential, first: SSHCredential, in cloud: any CloudRules) -> SpecProblem? {
        guard cloud.has(.sshKey) else {
            let reason =
                !cloud.facts.launching.providesMachines
                ? "bare-metal machines keep their own SSH keys" : "machines of \(cloud.title) do not run SSH"
            return SpecProblem.unsupported(SpecPath("kind"), reason, remedy: "remove it")
        }
        // The value is not shown, since it may be a private key.
        guard credential.keyBytes != nil else {
            let remedy = "use the one line of a file such as ~/.ssh/id_ed25519.pub"
            return SpecProblem(SpecPath("spec", "publicKey"), "is not a public key for Ed25519 or RSA", remedy: remedy)
        }
        let remedy =
            "keep one of them; delete a stored key with kopslite delete sshpublickey --name \(metadata.name) --yes"
        if spec.cloudSettings.text("sshKeyName") != nil {
            return SpecProblem(SpecPath("kind"), "has no effect, since the cluster has spec.sshKeyName", remedy: remedy)
        }
        guard credential.metadata.name != first.metadata.name else { return nil }
        let reason = "a machine has one key pair, and the cluster has \(first.metadata.name)"
        return SpecProblem(SpecPath("metadata", "name"), reason, remedy: remedy)
    }
}
