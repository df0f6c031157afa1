// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import FoundationEssentials

/// What cloud-init runs on a new machine.
package enum UserData {
    /// The script alone, or a MIME archive (RFC 2046) whose parts are in Base64, so that none can contain the boundary.
    ///
    /// Only the script is compressed, because cloud-init has to guess the type of a compressed part.
    package static func combining(_ script: String, with others: [UserDataPart], compressing: Bool? = nil) -> String {
        guard !others.isEmpty || compressing == true else { return script }
        let parts = ([UserDataPart.nodeup(script)] + others).enumerated().map { number, part in
            let isCompressed = compressing == true && number == 0
            let content = isCompressed ? Gzip.compress(Array(part.content.utf8)) : Array(part.content.utf8)
            return """
                --kopslite-part
                Content-Type: \(isCompressed ? "application/x-gzip" : "\(part.type); charset=utf-8")
                Content-Transfer-Encoding: base64
                Content-Disposition: attachment; filename="\(part.name)"

                \(Data(content).base64EncodedString(options: [.lineLength76Characters, .endLineWithLineFeed]))

                """
        }
        return
            "Content-Type: multipart/mixed; boundary=kopslite-part\nMIME-Version: 1.0\n\n\(parts.joined())--kopslite-part--\n"
    }
}
