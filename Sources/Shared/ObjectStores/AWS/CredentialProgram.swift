// SPDX-License-Identifier: Apache-2.0
import Core
import Subprocess
import SystemPackage

/// A program that prints credentials; it shares the terminal, on which it may ask for a code.
///
/// - Source: "Process credential provider" of the AWS SDKs and Tools Reference Guide.
struct CredentialProgram {
    let arguments: [String]
    /// What to do if it does not work.
    let hint: String

    /// Splits a command line at blanks, with the quotes and backslashes of a shell.
    static func words(in line: String) -> [String] {
        var (words, word, quote, rest) = ([String](), String?.none, Character?.none, line[...])
        while let character = rest.popFirst() {
            if character == "\\", quote != "'", let next = rest.first, quote == nil || next == "\"" || next == "\\" {
                word = (word ?? "") + String(rest.removeFirst())
            } else if character == quote {
                quote = nil
            } else if quote == nil, character == "'" || character == "\"" {
                (quote, word) = (character, word ?? "")
            } else if quote == nil, character.isWhitespace {
                if let word { words.append(word) }
                word = nil
            } else {
                word = (word ?? "") + String(character)
            }
        }
        return words + (word.map { [$0] } ?? [])
    }

    /// No failure quotes the program's output, which may have a part of the keys.
    func run(_ context: StoreContext) async throws -> AWSCredentials {
        let program = arguments.first ?? ""
        let variables = context.environment.reduce(into: [Environment.Key: String]()) {
            $0[Environment.Key(stringLiteral: $1.key)] = $1.value
        }
        let (status, output): (TerminationStatus, [UInt8])
        do {
            let result = try await Trace.program(program) {
                try await Subprocess.run(
                    program.contains("/") ? .path(FilePath(program)) : .name(program),
                    arguments: Arguments(Array(arguments.dropFirst())),
                    environment: .custom(variables),
                    input: .currentStandardInput,
                    output: .bytes(limit: 1 << 20),
                    error: .currentStandardError
                )
            } status: {
                if case .exited(let code) = $0.terminationStatus { Int(code) } else { 128 }
            }
            (status, output) = (result.terminationStatus, result.standardOutput)
        } catch let error where !(error is CancellationError) {
            throw CredentialFailure("\(program) cannot be run", hint: hint)
        }
        guard status.isSuccess else { throw CredentialFailure("\(program) has failed: \(status)", hint: hint) }
        guard let found = try? JSONValue(parsing: output), found["Version"] == .int(1),
            let key = found["AccessKeyId"]?.string, let secret = found["SecretAccessKey"]?.string
        else { throw CredentialFailure("\(program) has printed no credentials of version 1", hint: hint) }
        return AWSCredentials(
            accessKey: key,
            secretKey: secret,
            sessionToken: found["SessionToken"]?.string,
            expires: found["Expiration"]?.string.flatMap(AWSTime.date)
        )
    }
}
