// SPDX-License-Identifier: Apache-2.0
/// Tells an exit over flags or configuration from one for want of what the sandbox lacks.
///
/// In doubt it is no refusal, since that only costs an ordinary trial.
enum Refusal {
    /// Wordings that leave no doubt, whatever the setting is called.
    private static let certain = [
        "unknown flag", "unknown shorthand flag", "invalid argument \"", "flag needs an argument",
        "unrecognized feature gate",
        "cannot set feature gate",
    ]
    /// kubelet says `failed to run kubelet` only once it has accepted its settings.
    private static let ofSurroundings = [
        "failed to run kubelet", "no such ", "not exist", "not found", "permission denied", "not permitted",
        "read-only file",
        "connection refused", "unreachable", "cannot assign", "already in use", "cannot allocate", "out of memory",
        "no space left", "deadline exceeded", "timed out", "timeout waiting", "dial ", "default route", "in-cluster",
        "/proc/", "/sys/", "unable to find", "is a directory",
    ]
    private static let ofSettings = [
        "invalid", "unknown", "unrecognized", "unsupported", "not supported", "not a valid", "not been registered",
        "must ",
        "cannot be", "requires", "required", "validat", "pars", "decod", "unmarshal", "--",
    ]

    /// The words with which a program has refused its settings; `nil` if it has ended otherwise.
    static func words(in output: String, code: Int32) -> String? {
        // The shell and `timeout` use the codes in between, and Go's runtime uses 2.
        guard code == 1 || code == 255, let error = lastError(in: output) else { return nil }
        let text = error.lowercased().replacing("\\\"", with: "\"")
        let has = { (phrases: [String]) in phrases.contains { text.contains($0) } }
        return has(certain) || has(ofSettings) && !has(ofSurroundings) ? String(error.prefix(500)) : nil
    }

    /// Without the time and the place that the logger puts first.
    private static func lastError(in output: String) -> Substring? {
        for line in output.split(separator: "\n").reversed() {
            if let match = line.firstMatch(of: /"command failed" err=[<"]?(.+?)"?$/) { return match.1 }
            if let match = line.firstMatch(of: /"msg":"command failed".*"err":"(.*)"/) { return match.1 }
            if let match = line.wholeMatch(of: /(?:Error: |F\d{4} [^\]]*\] )(.*)/) { return match.1 }
        }
        return nil
    }
}
