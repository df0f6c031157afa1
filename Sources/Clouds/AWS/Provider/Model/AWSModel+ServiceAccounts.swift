// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// What add-ons and the operator's service accounts may do.
extension AWSModel {
    /// The statements for the add-ons that use the role of their machines.
    func addonStatements(of role: InstanceRole) -> [JSONValue] {
        guard !spec.givesAddonsRoles else { return [] }
        return cluster.addonNeeds.filter { role == .controlPlane || $0.runsEverywhere }.flatMap(statements)
    }

    /// One for each service account; an operator's permissions for that of an add-on are added to its own.
    func serviceAccountRoles() -> [any AWSResource] {
        var all = spec.accountPermissions.map { identity, settings in
            let inline = settings.text("inlinePolicy").flatMap { try? JSONValue(parsing: Array($0.utf8)).array }
            return (identity: identity, statements: inline ?? [], attached: settings.texts("policyARNs"))
        }
        for needs in spec.givesAddonsRoles ? cluster.addonNeeds : [] {
            guard let identity = needs.identity else { continue }
            if !all.contains(where: { $0.identity == identity }) { all.append((identity, [], [])) }
            for index in all.indices where all[index].identity == identity {
                all[index].statements += statements(of: needs)
            }
        }
        guard !all.isEmpty, let location = cluster.cluster.discoveryLocation else { return [] }
        let provider = OIDCProvider.name(for: location, in: region)
        return all.map { identity, statements, attached in
            let name = identity.roleName(in: cluster.name)
            // Pods keep the tokens of a former issuer for a while.
            let trust = (formerIssuers.providers.map(\.name) + [provider]).map { self.trust(in: $0, for: identity) }
            // IAM takes no empty policy, and everybody may ask who they are.
            let harmless: JSONValue = ["Effect": "Allow", "Action": ["sts:GetCallerIdentity"], "Resource": ["*"]]
            var role = IAMRole(
                name: name,
                trust: ["Version": "2012-10-17", "Statement": .array(trust)],
                policy: ["Version": "2012-10-17", "Statement": .array(statements.isEmpty ? [harmless] : statements)],
                attached: Set(attached),
                boundary: spec.cloudSettings.part("iam")?.text("permissionsBoundary"),
                tags: tags(name).adding([
                    AWSAccount.regionTag: region, IAMRole.serviceAccountTag: identity.serviceAccount,
                ])
            )
            role.provider = provider
            if cluster.cluster.hasKopsConventions {
                let namespace = identity.namespace.replacing("*", with: "wildcard")
                role.tags = role.tags.adding([IAMRole.namespaceTag: namespace])
            }
            return role
        }
    }

    private func trust(in provider: String, for identity: AddonNeeds.Identity) -> JSONValue {
        let subject = JSONValue.object([
            "\(provider):sub": "system:serviceaccount:\(identity.namespace):\(identity.serviceAccount)"
        ])
        return [
            "Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity",
            "Principal": ["Federated": "arn:aws:iam::\(account):oidc-provider/\(provider)"],
            "Condition": .object([identity.namespace.contains("*") ? "StringLike" : "StringEquals": subject]),
        ]
    }

    /// In the catalogue, a statement allows on everything unless it says otherwise, and `zone` stands for the cluster's hosted zone.
    private func statements(of needs: AddonNeeds) -> [JSONValue] {
        needs.permissions.map { permission in
            var statement = permission
            let zone = JSONValue.string("arn:aws:route53:::hostedzone/\(sharedResources.zone?.id ?? "*")")
            (statement["Effect"], statement["Resource"]) = (
                "Allow", permission["Resource"] == "zone" ? zone : permission["Resource"] ?? "*"
            )
            return statement
        }
    }
}
