// SPDX-License-Identifier: Apache-2.0
/// The option `-v` of all three programs, which may stand anywhere before `--`, and is spelled as in kops or as usual.
package struct Verbosity: Equatable {
    /// `nil` if the command line does not say.
    package private(set) var level: Int?
    /// The command line without the option.
    package private(set) var arguments: [String] = []

    /// - Throws: ``Failure`` `verbosity-invalid`.
    package init(in typed: [String]) throws(Failure) {
        var left = typed[...]
        while let word = left.first, word != "--" {
            left.removeFirst()
            if ["-v", "--v", "--verbose"].contains(word) {
                // A script may pass a variable that is empty.
                let given = left.first.flatMap { $0.isEmpty ? 0 : Int($0) }
                if given != nil { left.removeFirst() }
                level = given ?? min(level ?? 0, Int.max - 1) + 1
            } else if let name = ["-v=", "--v=", "--verbose="].first(where: word.hasPrefix) {
                level = try Self.level(String(word.dropFirst(name.count)), of: "-v")
            } else if word.hasPrefix("-v"), let given = Int(word.dropFirst(2)) {
                level = given
            } else if word.hasPrefix("-vv"), word.dropFirst().allSatisfy({ $0 == "v" }) {
                level = word.count - 1
            } else {
                arguments.append(word)
            }
        }
        arguments += left
    }

    /// The level of the command line, or else that of ``Trace/variable``, whose mistakes must not stop an agent.
    package func level(or variable: String?) -> Int { level ?? variable.map { $0.isEmpty ? 0 : Int($0) ?? 1 } ?? 0 }

    private static func level(_ text: String, of name: String) throws(Failure) -> Int {
        if let level = text.isEmpty ? 0 : Int(text) { return level }
        throw Failure(
            .permanent,
            code: "verbosity-invalid",
            "\(name): \"\(text)\" is not a level",
            hint: "write a number, such as -v 4"
        )
    }
}
