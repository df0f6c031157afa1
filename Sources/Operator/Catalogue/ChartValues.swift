// SPDX-License-Identifier: Apache-2.0
package import Core

/// Finds the passwords among the values of a chart.
package enum ChartValues {
    /// Those that are a key's whole value, those of variables in a list such as `env`, and those within texts.
    package static func secrets(in values: JSONValue, below key: String = "") -> [String] {
        switch values {
        case .string(let text): Secrets.isName(key) || isPassword(key) ? [text] : secrets(within: text)
        case .int(let number): isPassword(key) && number >= 1000 ? [String(number)] : []
        case .array(let elements): elements.flatMap { secrets(in: $0, below: key) }
        case .object(let members):
            members.flatMap { secrets(in: $1, below: $0 == "value" ? members["name"]?.string ?? key : $0) }
        default: []
        }
    }

    /// The password of a URL, and those of options and parameters such as `--password=TEXT`.
    private static func secrets(within text: String) -> [String] {
        let inURLs = text.matches(of: #/://[^/:@\s]*:([^/\s]+)@/#).map(\.1)
        let assigned = text.matches(of: #/([\w.-]+)=([^\s&;,]+)/#).filter { isPassword(String($0.1)) }.map(\.2)
        return (inURLs + assigned).map(String.init)
    }

    /// Fewer names than those of `Secrets`, for what would otherwise hide ordinary numbers and paths.
    private static func isPassword(_ name: String) -> Bool {
        ["password", "passwd", "pwd", "secret", "token"].contains(where: name.lowercased().hasSuffix)
    }
}
