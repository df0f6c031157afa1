// SPDX-License-Identifier: Apache-2.0
import Core

/// The keys of `containerd.configAdditions` for which a field does exactly the same.
enum ContainerdEquivalents {
    private static let cri = ContainerdSpec.cri
    private static let fields: [[String]: String] = [
        ["debug", "level"]: "logLevel", cri + ["sandbox_image"]: "sandboxImage",
        cri + ["enable_selinux"]: "selinuxEnabled",
    ]

    /// A spec with those fields instead; a key that contradicts its field stays, and is refused.
    static func moving(in spec: JSONValue) -> JSONValue {
        guard var containerd = spec["containerd"], var additions = containerd["configAdditions"]?.object else {
            return spec
        }
        for (key, stated) in additions.sorted(by: { $0.key < $1.key }) {
            let parts = ContainerdKey.partsInVersion2(of: key)
            let truth = stated.scalarText.flatMap { Bool($0) }
            if let field = fields[parts] {
                let value = field == "selinuxEnabled" ? truth.map(JSONValue.bool) ?? stated : stated
                guard containerd[field] ?? value == value else { continue }
                containerd[field] = value
            } else if parts.count == cri.count + 4, parts.starts(with: cri + ["registry", "mirrors"]),
                parts.last == "endpoint"
            {
                let registry = parts[cri.count + 2]
                // kops has only single values here, and reads a text in brackets as a list.
                let urls =
                    stated.array ?? (stated.string ?? "").split { "[]\", ".contains($0) }.map { .string(String($0)) }
                guard containerd["registryMirrors"]?[registry] == .none else { continue }
                containerd = containerd.setting("registryMirrors", to: .object([registry: .array(urls)]))
            } else if parts != cri + ["containerd", "runtimes", "runc", "options", "SystemdCgroup"] || truth != true {
                continue
            }
            additions.removeValue(forKey: key)
        }
        containerd["configAdditions"] = .object(additions)
        var moved = spec
        moved["containerd"] = containerd
        return moved
    }
}
