// SPDX-License-Identifier: Apache-2.0
import Core

/// The default add-ons of AWS and GCE, whose files the tests' file repository lacks.
enum DefaultAddons {
    /// The words of a command line; a cluster that it declares in those clouds does without them, unless it has a mirror.
    static func leavingOut(in line: String) -> [String] {
        let words = line.split(separator: " ").map(String.init)
        let isSilent = !["--dry-run", "addonOverrides", "assets.mirrors"].contains(where: line.contains)
        guard line.hasPrefix("create cluster"), isSilent, !names(for: line).isEmpty else { return words }
        return words + ["--set", "spec.addonOverrides=\(list(for: line))"]
    }

    /// One of kops' files, whose cluster does without those of a zone's cloud.
    static func leavingOut(of zone: String, inFile text: String) -> String {
        text.replacing("\n  channel:", with: "\n  addonOverrides: \(list(for: "--zones \(zone)"))\n  channel:")
    }

    /// The `addonOverrides` that do without those of the cloud whose zones a command line names.
    static func overrides(for line: String) -> JSONValue {
        .array(names(for: line).map { ["name": .string($0), "enabled": false] })
    }

    private static func list(for line: String) -> String {
        "[" + names(for: line).map { #"{"name":"\#($0)","enabled":false}"# }.joined(separator: ",") + "]"
    }

    private static func names(for line: String) -> [String] {
        if line.contains(/zones[ =][a-z]+-[a-z]+\d-[a-z]/) { return ["gce-cloud-controller", "gce-pd-csi-driver"] }
        if line.contains(/zones[ =][a-z-]+-\d[a-z]/) { return ["aws-cloud-controller", "aws-ebs-csi-driver"] }
        return []
    }
}
