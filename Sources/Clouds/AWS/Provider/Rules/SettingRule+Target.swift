// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension SettingRule {
    static let target = fields([
        "terraform": .fields([
            "filesProviderExtraConfig": .refused(remedy: "remove it, Terraform writes no files to the state store"),
            "providerExtraConfig": provider,
        ])
    ])

    /// The arguments of Terraform's provider for AWS that take one value, and hold no secret.
    private static let provider = fields([
        "access_key": credential, "secret_key": credential, "token": credential,
        "region": .refused(remedy: "remove it, the region is that of the subnets' zones"),
        "max_retries": .number(0...1000), "retry_mode": .oneOf(["standard", "adaptive"]),
        "custom_ca_bundle": word("/etc/ssl/ca.pem"), "profile": word("production"), "sts_region": word("us-east-1"),
        "http_proxy": proxy, "https_proxy": proxy, "no_proxy": word("localhost,.example.com"),
        "skip_credentials_validation": truth, "skip_metadata_api_check": truth, "skip_region_validation": truth,
        "skip_requesting_account_id": truth, "use_dualstack_endpoint": truth, "use_fips_endpoint": truth,
    ])

    private static let credential = refused(remedy: "remove it, and give Terraform credentials in its environment")
    private static let proxy = word("http://proxy.example.com:3128")
    private static let truth = oneOf(["true", "false"])

    /// Nothing in it means anything to Terraform, and without `@` a URL has no password.
    private static func word(_ example: String) -> Self {
        .form("letters, digits and the signs -._:/,+*", example: example) { FlagRule.consists($0, of: "-._:/,+*") }
    }
}
