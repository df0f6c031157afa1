// SPDX-License-Identifier: Apache-2.0
/// Keeps secrets out of what other programs and services have said, which may repeat anything that they were sent.
package enum Secrets {
    package static let mask = "(hidden)"

    private static let names = [
        "pass", "secret", "token", "credential", "signature", "assertion", "auth", "cookie", "session", "private",
        "data", "ticket",
    ]
    /// After these, a service that has rejected a signature repeats the request with its token, also in hexadecimal.
    private static let echoes = [
        "The Canonical String", "<CanonicalRequest", "<StringToSign", "<SignatureProvided", "<Token",
    ]

    /// Whether a field, a header or an option of this name may hold a secret.
    package static func isName(_ name: some StringProtocol) -> Bool {
        let lower = name.lowercased()
        return lower.hasSuffix("key") || names.contains { lower.firstRange(of: $0) != nil }
    }

    /// An error's text up to the place where it begins to repeat a signed request.
    package static func withoutEcho(_ text: String) -> String {
        guard let end = echoes.compactMap({ text.firstRange(of: $0)?.lowerBound }).min() else { return text }
        return text[..<end] + mask
    }

    /// A text without some known secrets, and without anything that looks like a key, a token or a signature.
    package static func hidden(in text: String, knowing secrets: [String] = []) -> String {
        var text = withoutEcho(text)
        for secret in secrets.sorted(by: { $0.count > $1.count }) where secret.count >= 4 {
            text = text.replacing(secret, with: mask).replacing(PercentEncoding.encode(secret), with: mask)
        }
        var shown = ""
        var left = text[...]
        while let first = left.first {
            let run = left.prefix { isEncoding($0) == isEncoding(first) }
            shown += isEncoding(first) && looksRandom(run) ? mask : String(run)
            left = left[run.endIndex...]
        }
        return shown
    }

    /// The words of a command line, without scripts and without the values of options that may be secret.
    package static func hidden(inArguments words: [String]) -> String {
        let shown = words.enumerated().map { index, word -> String in
            let before = index > 0 ? words[index - 1] : ""
            let isValue = before.hasPrefix("-") && !before.contains("=") && takesSecret(before)
            if isValue || word.contains(where: \.isWhitespace) { return mask }
            if let sign = word.firstIndex(of: "="), takesSecret(String(word[..<sign])) { return word[...sign] + mask }
            // A URL may have a password or a signature.
            if let scheme = word.firstRange(of: "://"), word.contains(where: "@?".contains) {
                return word[..<scheme.upperBound] + mask
            }
            return word.hasPrefix("/") ? word : hidden(in: word)
        }
        return shown.joined(separator: " ")
    }

    /// A user comes with a password, and a chart's values may be anything.
    private static func takesSecret(_ option: String) -> Bool {
        isName(option) || ["--user", "-u"].contains(option) || option.hasPrefix("--set")
    }

    private static func isEncoding(_ character: Character) -> Bool {
        character.isASCII && (character.isLetter || character.isNumber || "+/=%_-".contains(character))
    }

    /// The IDs of resources are shorter or have dashes, and the names of errors have no digits and few capitals.
    private static func looksRandom(_ run: Substring) -> Bool {
        let hasBothCases = run.count(where: \.isUppercase) * 4 > run.count && run.contains(where: \.isLowercase)
        if run.count >= 20, hasBothCases { return true }
        return run.split { !$0.isLetter && !$0.isNumber }.contains { $0.count >= 20 && $0.contains(where: \.isNumber) }
    }
}
