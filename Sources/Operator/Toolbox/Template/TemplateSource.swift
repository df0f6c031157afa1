// SPDX-License-Identifier: Apache-2.0
import Core

/// A template or a snippet in kops' dialect of Go's templates.
///
/// helm takes no further functions, and never minds a missing value. So calls of kops' own functions become includes from
/// `functions.tpl`, and each field is checked first. Every line keeps its number.
package struct TemplateSource: Sendable {
    package let path: String
    let text: String

    private static let functions: Set<Substring> = [
        "indent", "env", "expandenv", "ChannelRecommendedImage", "ChannelRecommendedKubernetesUpgradeVersion",
    ]
    private static let constant: Substring = "ChannelRecommendedKopsKubernetesVersion"
    /// A command begins after these.
    private static let openers: Set<Substring> = ["{{", "{{-", "(", "|", "=", "if", "range", "with"]
    private static let closers: Set<Substring> = ["}}", "-}}", ")", "|"]

    package init(path: String, bytes: [UInt8]) {
        self.path = path
        text = String(decoding: bytes, as: UTF8.self).withoutByteOrderMark.replacing("\r\n", with: "\n")
    }

    /// The text for helm, whose messages call it `name`.
    func adapted(as name: String, failsOnMissing: Bool) -> String {
        let token =
            #/(?s)\{\{(?:-(?=\s))?|-?\}\}|\s+|/\*.*?\*/|"(?:\\.|[^"\\])*+"|`[^`]*`|'(?:\\.|[^'\\])*+'|[\w$.]+|./#
        var result = ""
        var rest = text[...]
        var line = 1
        while let start = rest.firstRange(of: "{{")?.lowerBound {
            result += rest[..<start]
            line += rest[..<start].count { $0 == "\n" }
            rest = rest[start...]
            var tokens: [Substring] = []
            while tokens.last?.hasSuffix("}}") != true, let match = rest.prefixMatch(of: token) {
                tokens.append(match.output)
                rest = rest[match.range.upperBound...]
            }
            result += Self.action(tokens, at: "\"\(name):\(line)\"", failsOnMissing: failsOnMissing)
            line += tokens.joined().count { $0 == "\n" }
        }
        return result + rest
    }

    private static func action(_ tokens: [Substring], at place: String, failsOnMissing: Bool) -> String {
        var result = ""
        // For each open parenthesis, what follows its present command.
        var endings = [""]
        // For each open parenthesis, its token and the bytes of the result before it.
        var openings: [(index: Int, offset: Int)] = []
        var closed: (index: Int, offset: Int)?
        for (index, token) in tokens.enumerated() {
            if closers.contains(token) {
                result += endings.popLast() ?? ""
                if token != ")" { endings.append("") } else { closed = openings.popLast() }
            } else if token == "(" {
                endings.append("")
                openings.append((index, result.utf8.count))
            }
            if functions.contains(token), !endings.isEmpty {
                result += "list \(place)"
                endings[endings.count - 1] = " | include \"kopslite.\(token)\" "
            } else if token == constant {
                result += "(include \"kopslite.\(token)\" .)"
            } else if index > 0, tokens[index - 1] == ")" {
                if let closed, token.hasPrefix("."), isField(at: index, from: closed.index, in: tokens) {
                    let operand = String(decoding: result.utf8.dropFirst(closed.offset), as: UTF8.self)
                    result = String(decoding: result.utf8.prefix(closed.offset), as: UTF8.self)
                    result += field(token, of: operand, at: place, failsOnMissing: failsOnMissing)
                } else {
                    result += token
                }
            } else if isField(at: index, from: index, in: tokens) {
                result += field(token, at: place, failsOnMissing: failsOnMissing)
            } else {
                result += token
            }
        }
        return result
    }

    /// Whether a token such as `.a.b` or `$x.a` names a value, and not a method with arguments.
    ///
    /// Its operand begins at `start`, which is an earlier token for `(index .list 0).a`.
    private static func isField(at index: Int, from start: Int, in tokens: [Substring]) -> Bool {
        guard tokens[index].wholeMatch(of: /(\$\w*)?(\.[^\W\d]\w*)+/) != nil else { return false }
        let before = tokens[..<start].last { !$0.allSatisfy(\.isWhitespace) } ?? ""
        let after = tokens[(index + 1)...].first { !$0.allSatisfy(\.isWhitespace) } ?? ""
        return before != "|" && (!openers.contains(before) || closers.contains(after))
    }

    /// The field of an expression in parentheses, which a variable keeps so that it is evaluated once.
    private static func field(_ token: Substring, of operand: String, at place: String, failsOnMissing: Bool) -> String
    {
        guard failsOnMissing else { return token.split(separator: ".").reduce(operand) { "(\($0).\($1))" } }
        let arguments = "\(place) ($kopslite := \(operand)) \"\(token.dropFirst())\""
        return "(and (include \"kopslite.require\" (list \(arguments))) $kopslite\(token))"
    }

    private static func field(_ token: Substring, at place: String, failsOnMissing: Bool) -> String {
        let variable = token.prefix { $0 != "." }
        let keys = token.dropFirst(variable.count + 1)
        // In parentheses, the field of a missing value is missing too, instead of being an error.
        guard failsOnMissing else { return keys.split(separator: ".").reduce(String(variable)) { "(\($0).\($1))" } }
        return
            "(and (include \"kopslite.require\" (list \(place) \(variable.isEmpty ? "." : variable) \"\(keys)\")) \(token))"
    }
}
