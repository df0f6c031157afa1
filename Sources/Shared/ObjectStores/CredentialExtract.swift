// SPDX-License-Identifier: Apache-2.0

package import Core

/// Takes what a machine needs to reach its state store out of a file that may hold more.
package enum CredentialExtract {
    private static let keyNames = [
        "aws_access_key_id", "aws_secret_access_key", "aws_session_token", "aws_security_token",
    ]

    /// A credentials file with the section of a store and nothing else.
    ///
    /// The input is a shared credentials file of AWS, the CSV of its console, or what `toolbox store grant` prints.
    package static func file(for store: String, from bytes: [UInt8], named source: String) throws(Failure) -> [UInt8] {
        let text = INIFile.text(of: bytes)
        let sections = INIFile(text).sections
        let isServed = store.hasPrefix("https://")

        let (name, names) = isServed ? (store, ["token", "authorities"]) : ("default", keyNames)
        let values = sections[name] ?? (isServed ? [:] : consoleKeys(in: text))
        if let id = values[keyNames[0]], sections[name] == nil, id.count < 16 {
            throw Failure(
                .permanent,
                code: "machine-credentials-unusable",
                "\(source) has a key ID of \(id.count) characters, but those of AWS have at least 16",
                hint: "download the file again; for another service, put the key into a section [default]"
            )
        }
        guard names.prefix(isServed ? 1 : 2).allSatisfy({ values[$0]?.isEmpty == false }) else {
            throw Failure(
                .permanent,
                code: "machine-credentials-unusable",
                "\(source) has no section [\(name)] with \(isServed ? "a token" : "aws_access_key_id and aws_secret_access_key")",
                hint: isServed
                    ? "pass the file that was printed when the token for that URL was granted"
                    : "put the machine's own key into that section, or pass the CSV file of AWS' console as it was downloaded"
            )
        }
        if let encoded = values["authorities"], isServed, HTTPSToken.certificates(in: encoded) == nil {
            throw Failure(
                .permanent,
                code: "machine-credentials-unusable",
                "\(source) has damaged authorities in the section [\(name)]",
                hint: "copy the file again, without wrapping its lines"
            )
        }
        let lines = ["[\(name)]"] + names.compactMap { key in values[key].map { "\(key) = \($0)" } }
        return Array((lines.joined(separator: "\n") + "\n").utf8)
    }

    /// Whether a credentials file has a section for a served store, be it usable or not.
    package static func hasSection(for store: String, in bytes: [UInt8]) -> Bool {
        INIFile(INIFile.text(of: bytes)).sections[store.hasSuffix("/") ? String(store.dropLast()) : store] != nil
    }

    /// Whether a machine's file has the key that an environment leads its operator to.
    package static func isOwn(_ file: [UInt8], for store: String, in environment: [String: String]) -> Bool {
        let shared = environment["AWS_SHARED_CREDENTIALS_FILE"] ?? "\(environment["HOME"] ?? "")/.aws/credentials"
        let named = INIFile(at: environment["KOPSLITE_CREDENTIALS"] ?? "").sections
        let sections = [
            INIFile(at: shared).sections[environment["AWS_PROFILE"] ?? "default"], named["default"], named[store],
        ]
        let secrets =
            [environment["AWS_SECRET_ACCESS_KEY"], environment["S3_SECRET_ACCESS_KEY"]]
            + sections.map { $0?[keyNames[1]] ?? $0?["token"] }
        return INIFile(String(decoding: file, as: UTF8.self)).sections.values.contains {
            ($0[keyNames[1]] ?? $0["token"]).map(secrets.contains) == true
        }
    }

    /// The one key in a CSV file of AWS' console.
    private static func consoleKeys(in text: String) -> [String: String] {
        let rows = text.withoutByteOrderMark.split(whereSeparator: \.isNewline).map { row in
            row.split(separator: ",", omittingEmptySubsequences: false).map {
                $0.filter { $0 != "\"" && !$0.isWhitespace }
            }
        }
        guard rows.count == 2 else { return [:] }
        let cells = Dictionary(zip(rows[0].map { $0.lowercased() }, rows[1])) { first, _ in first }
        guard let id = cells["accesskeyid"], let secret = cells["secretaccesskey"] else { return [:] }
        return [keyNames[0]: id, keyNames[1]: secret]
    }
}
