// SPDX-License-Identifier: Apache-2.0
import Core

/// Translates the keys of version 3 of `config.toml`, which divides the CRI plugin in two, into those of version 2.
///
/// nodeup writes version 2, which every containerd reads.
///
/// - Source: containerd `docs/cri/config.md`.
enum ContainerdKey {
    private static let runtime = "io.containerd.cri.v1.runtime"
    private static let images = "io.containerd.cri.v1.images"

    /// The settings for images that version 2 has, and where.
    private static let imageSettings: [String: [String]] = [
        "disable_snapshot_annotations": ["containerd"], "discard_unpacked_layers": ["containerd"],
        "snapshotter": ["containerd"], "image_decryption": [], "image_pull_progress_timeout": [],
        "image_pull_with_sync_fs": [], "max_concurrent_downloads": [], "registry": [], "stats_collect_period": [],
    ]

    /// The parts of a key in version 2, or its own if that version lacks the setting.
    static func partsInVersion2(of key: String) -> [String] {
        let parts = ContainerdSpec.parts(of: key)
        guard parts.count > 2, parts[0] == "plugins" else { return parts }
        var rest = Array(parts.dropFirst(2))
        if parts[1] == runtime, rest != ["cni", "bin_dirs"] {
            if rest.last == "sandboxer" { rest[rest.count - 1] = "sandbox_mode" }
            return ContainerdSpec.cri + rest
        }
        guard parts[1] == images else { return parts }
        if rest == ["pinned_images", "sandbox"] { return ContainerdSpec.cri + ["sandbox_image"] }
        guard let table = imageSettings[rest[0]] else { return parts }
        return ContainerdSpec.cri + table + rest
    }

    /// Additions in version 2; a key that is in that version already keeps its spelling.
    static func inVersion2(_ additions: [String: JSONValue]) -> [String: JSONValue] {
        var result: [String: JSONValue] = [:]
        for (key, value) in additions {
            let parts = partsInVersion2(of: key)
            let spelled = parts.map { $0.contains(".") ? "\"\($0)\"" : $0 }.joined(separator: ".")
            result[parts == ContainerdSpec.parts(of: key) ? key : spelled] = value
        }
        return result
    }
}
