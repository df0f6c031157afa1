// SPDX-License-Identifier: Apache-2.0
import Core

/// Something about a machine that keeps it from being a good node.
struct Finding: Equatable {
    enum Severity {
        case warning
        /// The administrator may know better.
        case error
        /// Going on could destroy data.
        case fatal
    }

    let severity: Severity
    let code: String
    let message: String
    let hint: String

    init(_ severity: Severity = .error, code: String, _ message: String, hint: String) {
        (self.severity, self.code, self.message, self.hint) = (severity, code, message, hint)
    }
}

extension [Finding] {
    /// Shows all findings, and throws `preflight-failed` if there are errors that are not ignored.
    func require(ignoring ignored: [String], show: (String) -> Void) throws {
        let errors = filter { $0.severity == .fatal || $0.severity == .error && !ignored.contains($0.code) }
        for finding in self {
            show(
                "\(errors.contains(finding) ? "error" : "warning"): \(finding.message) [\(finding.code)]\n  hint: \(finding.hint)"
            )
        }
        guard !errors.isEmpty else { return }
        throw Failure(
            .permanent,
            code: "preflight-failed",
            "this machine is not ready to become a node; nothing has been changed",
            hint: "fix the errors above"
                + (errors.contains { $0.severity == .fatal } ? "" : ", or pass --ignore CODE for each")
        )
    }
}
