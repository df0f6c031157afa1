// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import GCEMachine

/// In the policy of a role's service account: whoever attaches a disk to a machine has to be allowed to act as it.
protocol AccountPolicyBinding: Binding {
    static var role: InstanceRole { get }
}

extension AccountPolicyBinding {
    static func holder(in project: GCEProject) -> (service: GoogleClient.Service, path: String)? {
        // One account has one policy, which the control plane's kind reads.
        guard role == .controlPlane || project.sharedAccount == nil else { return nil }
        return (.iam, "\(project.path)/serviceAccounts/\(project.email(of: role))")
    }

    static func terraformArguments(of resource: Resource, in project: GCEProject) -> [String: HCL] {
        let own = TerraformResource.reference(ServiceAccount.schema.terraform ?? "", role.rawValue, "name")
        return ["service_account_id": project.sharedAccount == nil ? own : .text(holder(in: project)?.path ?? "")]
    }
}

enum AccountBinding: AccountPolicyBinding {
    static let role = InstanceRole.controlPlane
    static let schema: KindSchema = describing(
        "service-account-binding",
        terraform: "google_service_account_iam_member"
    )
}

enum WorkerAccountBinding: AccountPolicyBinding {
    static let role = InstanceRole.node
    static let schema: KindSchema = describing(
        "worker-account-binding",
        terraform: "google_service_account_iam_member",
        [
            Attribute(
                "service_account_id",
                api: "holder",
                .reference(Attribute.Link(export: "name", id: { $0.resourceName }))
            )
        ]
    )
}
