// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import NodeOS

/// Formats the error with which the program ends.
struct ErrorReport {
    let error: any Error

    init(_ error: any Error) { self.error = error }

    /// What kind of error it is, without the details that differ each time.
    var code: String { (error as? Failure)?.code ?? (error as? FetchError)?.code ?? "\(error)" }

    /// `nodeup: <chain> [<code>]` and a line with the remedy; the parser's own message for a usage error.
    func text(usage: String?) -> String {
        if let usage { return "nodeup: \(usage)\nhint: nodeup --help" }
        guard let failure = error as? Failure else { return "nodeup: \(error)" }
        let line = "nodeup: \(failure.chain) [\(failure.code)]"
        return failure.hint.map { "\(line)\nhint: \($0)" } ?? line
    }
}

extension Console {
    /// Reports an error after which nodeup goes on.
    static func warn(_ error: any Error) { self.error("nodeup: warning: \((error as? Failure)?.chain ?? "\(error)")") }
}
