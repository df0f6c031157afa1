// SPDX-License-Identifier: Apache-2.0

/// What the help says differently with kops' defaults.
enum KopsHelp {
    /// The texts of options, by command and option; they follow ``KopsDefaults``.
    static let options = [
        "create cluster --node-count": "The number of worker machines; defaults to one in each zone.",
        "create cluster --networking":
            "The pod network: cilium (the default), calico, flannel, kindnet, kubenet, kuberouter, amazonvpc, or cni to install one yourself.",
        "create cluster --dns":
            "The kind of --dns-zone: public, none, or on AWS private; defaults to none without --dns-zone.",
        "create cluster --api-loadbalancer-type":
            "In a public cloud: public or internal; a cluster without DNS, with a private topology or with several control planes gets a public one by default.",
        "create cluster --admin-access":
            "In a public cloud: the networks allowed to reach the API server, comma-separated; defaults to 0.0.0.0/0, and to ::/0 where the cloud has IPv6.",
        "create cluster --ssh-access":
            "In a public cloud: the networks allowed to reach the machines by SSH, comma-separated; defaults to those of --admin-access.",
        "create cluster --share-keyring": sharing,
        "create cluster --yes": "Build the cluster right away, and set kubectl's context to it.",
        "create --share-keyring": sharing,
        "create instancegroup --edit": "Open the spec in $EDITOR first.",
        "delete instancegroup --yes": "Delete the instance groups without asking.",
        "get keypairs --distrusted": "Show distrusted keypairs too.",
        "update cluster --create-kube-config":
            "With --yes: add the cluster to the kubeconfig, also without a user; the default with --target direct.",
        "update cluster --yes": "Apply the changes; a template needs this only if running machines would change.",
    ]

    /// The first sentences of commands.
    static let abstracts = [
        "delete instancegroup": "Delete instance groups and their machines; without --yes, ask first.",
        "delete secret": "Delete a secret at once.",
        "delete sshpublickey": "Delete the public key for SSH logins at once.",
    ]

    private static let sharing =
        "Keep the keyring in the secret manager of AWS or GCE; the default if the store is a bucket of the cluster's cloud."

    static func stateDefaults(of command: [String], in page: inout HelpPage) {
        let title = command.joined(separator: " ")
        if let abstract = abstracts[title], !page.introduction.isEmpty {
            page.introduction[0] = "OVERVIEW: \(abstract)"
        }
        let defaults = Dialect.kops.defaults(of: command)
        for index in page.options.indices {
            for name in page.options[index].names {
                var text = options["\(title) \(name)"] ?? page.options[index].text
                if let word = defaults.first(where: { $0 == name || $0.hasPrefix("\(name)=") }) {
                    text = stating(word == name ? name : String(word.dropFirst(name.count + 1)), in: text)
                }
                page.options[index].text = text + addition(to: name, of: title)
            }
        }
    }

    /// Where the store and the cluster come from if neither the command line nor the environment names them.
    private static func addition(to option: String, of command: String) -> String {
        if option == "--state" { return " Without both, ~/.kops.yaml names it." }
        let namesOwn = ["create", "create cluster", "delete cluster", "adopt cluster", "get clusters", "replace"]
        return option == "--name" && !namesOwn.contains(command) ? " Without both, kubectl's context names it." : ""
    }

    /// An option's text with another default.
    private static func stating(_ value: String, in text: String) -> String {
        let plain = text.replacing(/; defaults to [^.;]*/, with: "")
        let stated = plain.replacing(#/default: [^)]*/#, with: "default: \(value)")
        return stated.contains("default: ") ? stated : "\(plain) (default: \(value))"
    }
}
