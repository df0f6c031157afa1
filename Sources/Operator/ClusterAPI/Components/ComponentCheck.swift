// SPDX-License-Identifier: Apache-2.0
import Core

/// Checks one section of a spec, such as `kubelet`, against its component's table and the cluster's release.
struct ComponentCheck {
    private let component: Component
    private let section: SpecPath
    private let options: ComponentOptions
    /// With its defaults.
    private let cluster: Cluster

    init(_ fields: [String: FlagValue], of component: Component, in section: String, _ cluster: Cluster) {
        self.component = component
        self.section = SpecPath("spec", section)
        options = ComponentOptions(fields, of: .of(component))
        self.cluster = cluster
    }

    /// Nodes keep the former release while the control plane emulates it.
    private var release: KubernetesVersion {
        let isOnNodes = component == .kubelet || component == .proxy
        return (isOnNodes ? cluster.emulatedVersion : nil) ?? cluster.spec.kubernetesVersion
    }

    var problems: [SpecProblem] { options.stated.compactMap(problem) + configurationProblems + variableProblems }

    var warnings: [SpecProblem] {
        let idle = options.stated.compactMap { each -> SpecProblem? in
            guard let setting = each.setting, setting.isIdle else { return nil }
            return SpecProblem.unsupported(
                path(of: each),
                "has no effect, since \(setting.remark)",
                remedy: "remove it"
            )
        }
        let keys = options.fields["extraConfig"]?.encoded.object?.keys.sorted() ?? []
        return idle
            + keys.filter { !KubeletFields.keys.contains($0) }.map { key in
                SpecProblem(
                    section.key("extraConfig").key(key),
                    "is not a known key of kubelet's configuration, which ignores such keys",
                    remedy: Spelling.nearest(to: key, in: KubeletFields.keys).map { "did you mean \($0)?" }
                )
            }
    }

    /// The files that its flags name, each with its field.
    var files: [(field: SpecPath, path: String)] {
        options.stated.filter { $0.setting?.namesFile == true }.flatMap { each in
            each.value.elements.filter { !$0.isEmpty }.map { (path(of: each), $0) }
        }
    }

    private func path(of stated: ComponentOptions.Stated) -> SpecPath { stated.path.reduce(section) { $0.key($1) } }

    private func problem(of stated: ComponentOptions.Stated) -> SpecProblem? {
        let path = path(of: stated)
        if stated.isExtra, let problem = problem(ofExtra: stated, at: path) { return problem }
        guard let setting = stated.setting else { return nil }
        if setting.ours != nil { return refusal(of: stated.value.argument, for: setting, at: path) }
        if release.minor < setting.minors.lowerBound {
            let message = "needs Kubernetes 1.\(setting.minors.lowerBound) or later"
            return SpecProblem(path, message, remedy: "upgrade the cluster first")
        }
        guard release.minor > setting.minors.upperBound else { return nil }
        let message = "is not supported by \(component.rawValue) \(release), which no longer has that setting"
        return SpecProblem(path, message, remedy: setting.remark.isEmpty ? "remove it" : setting.remark)
    }

    private func problem(ofExtra stated: ComponentOptions.Stated, at path: SpecPath) -> SpecProblem? {
        guard let flag = stated.flag, FlagRule.consists(flag, of: "-.") else {
            return SpecProblem(path, "is not the name of a flag", remedy: "write NAME: VALUE, such as max-pods: 50")
        }
        guard let setting = stated.setting else {
            // Beside its configuration file, kube-proxy would ignore the flag without a word.
            guard component == .proxy else { return nil }
            let near = Spelling.nearest(to: flag, in: options.table.settings.compactMap(\.flag))
            return SpecProblem(
                path,
                "is not a flag of kube-proxy",
                remedy: near.map { "did you mean \($0)?" } ?? "remove it"
            )
        }
        if !setting.isList, setting.takesEffect,
            let other = options.stated.first(where: { $0.flag == flag && $0.path != stated.path }),
            other.value.argument != stated.value.argument
        {
            return SpecProblem(path, "contradicts \(self.path(of: other))", remedy: "remove one of them")
        }
        return FlagRule.problem(ofArgument: stated.value.argument, for: setting, in: options.table.section, at: path)
    }

    /// The problem of another value than the one that the product relies on.
    private func refusal(of value: String, for setting: ComponentSetting, at path: SpecPath) -> SpecProblem? {
        let spec = cluster.spec
        let known: [String: String?] = [
            "$name": cluster.metadata.name, "$domain": spec.clusterDNSDomain, "$pods": spec.podCIDR?.description,
            "$services": spec.serviceClusterIPRange?.description, "$shared": spec.nonMasqueradeCIDR?.description,
            "$image": "registry.k8s.io/\(component.rawValue):v\(release)",
        ]
        guard !(setting.ours ?? []).contains(where: { known[$0, default: $0] == value }) else { return nil }
        let remedy = setting.remark.isEmpty ? "remove it, the cluster relies on its value" : setting.remark
        return SpecProblem.unsupported(path, "is not supported", remedy: remedy)
    }

    private var configurationProblems: [SpecProblem] {
        guard let document = options.fields["extraConfig"]?.encoded else { return [] }
        // A flag overrides the key of the same name without a word.
        let overridden = options.stated.filter { each in
            guard each.flag != nil, each.takesEffect, let text = document[each.path[0]]?.scalarText else {
                return false
            }
            return text != each.value.argument
        }
        let contradictions = overridden.map {
            SpecProblem(
                section.key("extraConfig").key($0.path[0]),
                "contradicts \(path(of: $0))",
                remedy: "remove one of them"
            )
        }
        return contradictions
            + options.table.settings.compactMap { setting in
                guard let key = setting.key, let value = document.member(at: key) else { return nil }
                let path = key.split(separator: ".").reduce(section.key("extraConfig")) { $0.key(String($1)) }
                if setting.ours != nil { return refusal(of: value.scalarText ?? value.shape, for: setting, at: path) }
                guard release.minor < setting.minors.lowerBound else { return nil }
                return SpecProblem.unsupported(
                    path,
                    "needs Kubernetes 1.\(setting.minors.lowerBound) or later",
                    remedy: "remove it"
                )
            }
    }

    /// A static pod cannot refer to a Secret or a ConfigMap.
    private var variableProblems: [SpecProblem] {
        (options.fields["env"]?.encoded.array ?? []).enumerated().compactMap { number, variable in
            let isPlain =
                FlagRule.consists(variable["name"]?.string ?? "", of: "_-.") && variable["value"]?.scalarText != nil
            guard !isPlain || variable.object?.count != 2 else { return nil }
            let remedy = #"write it like {name: GOGC, value: "80"}"#
            return SpecProblem(section.key("env").index(number), "must have only a name and a text", remedy: remedy)
        }
    }
}

extension ClusterCheck {
    var componentChecks: [ComponentCheck] {
        let spec = cluster.spec
        let completed = Cluster(metadata: cluster.metadata, spec: full)
        let sections: [(Component, String, [String: FlagValue])] = [
            (.apiServer, "kubeAPIServer", spec.kubeAPIServer),
            (.controllerManager, "kubeControllerManager", spec.kubeControllerManager),
            (.proxy, "kubeProxy", spec.kubeProxy), (.scheduler, "kubeScheduler", spec.kubeScheduler),
            (.kubelet, "kubelet", spec.kubelet), (.kubelet, "masterKubelet", spec.controlPlaneKubelet),
        ]
        return sections.map { ComponentCheck($2, of: $0, in: $1, completed) }
    }
}

extension GroupCheck {
    var kubeletCheck: ComponentCheck {
        ComponentCheck(group.spec.kubelet, of: .kubelet, in: "kubelet", cluster.completed(with: [], by: rules))
    }
}
