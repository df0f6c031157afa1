// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Foundation
import Synchronization
import SystemPackage

/// A command's output.
///
/// Much of it quotes what machines have reported, so control characters are replaced before they reach a terminal.
struct Console: Sendable {
    /// Writes to standard output, control characters included.
    var rawOutput: @Sendable (String) -> Void
    /// Writes to standard error, control characters included.
    var rawError: @Sendable (String) -> Void
    /// Whether standard output is a terminal, on which lines can be redrawn.
    var isTerminal: Bool

    /// Prints a result to standard output.
    func output(_ text: String) { rawOutput(text.withoutControls) }
    /// Prints a line to standard output.
    func line(_ text: String = "") { output(text + "\n") }
    /// Prints a line to standard error.
    func note(_ text: String) { rawError(text.withoutControls + "\n") }

    /// Passes on what a machine has printed; output to a file or a pipe may be data, so it keeps its control characters.
    func relay(_ output: [UInt8], errors: [UInt8] = []) {
        let text = String(decoding: output, as: UTF8.self)
        rawOutput(isTerminal ? Self.plain(text) : text)
        rawError(Self.plain(String(decoding: errors, as: UTF8.self)))
    }

    private static func plain(_ text: String) -> String { text.withoutColors.withoutControls }

    /// The streams of the process.
    static let standard = Console(
        rawOutput: { StandardStream.output.write($0) },
        rawError: { StandardStream.error.write($0) },
        isTerminal: isatty(STDOUT_FILENO) == 1
    )
}

/// A stream of the process; a command goes on when it cannot print, and fails at its end.
final class StandardStream: Sendable {
    static let output = StandardStream(.standardOutput)
    static let error = StandardStream(.standardError)

    private let descriptor: FileDescriptor
    private let firstError = Mutex<String?>(nil)

    init(_ descriptor: FileDescriptor) { self.descriptor = descriptor }

    /// Why a part of the output is lost; `nil` if none is.
    var failure: String? { firstError.withLock { $0 } }

    func write(_ text: String) {
        do {
            try descriptor.writeAll(text.utf8)
        } catch Errno.brokenPipe {
            // Nobody reads any more, and SIGPIPE is ignored.
            Self.error.report("\(Errno.brokenPipe)")
            exit(1)
        } catch {
            firstError.withLock { $0 = $0 ?? "\(error)" }
        }
    }

    func report(_ failure: String) {
        _ = try? descriptor.writeAll("error: the output cannot be written: \(failure); check where it goes\n".utf8)
    }
}
