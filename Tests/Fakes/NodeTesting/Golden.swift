// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials

/// Compares texts with files stored beside the tests.
public enum Golden {
    /// A text differs from its file.
    public struct Mismatch: Error, CustomStringConvertible {
        /// The file, the first difference, and how to accept the new text.
        public let description: String
    }

    /// Compares a text with `Golden/<name>` in the test's directory.
    ///
    /// With `UPDATE_GOLDEN=1` in the environment the file is rewritten, but the test still fails, so that no run can
    /// pass by accepting its own output.
    ///
    /// - Throws: ``Mismatch`` if they differ.
    public static func check(_ text: String, _ name: String, testFile: String = #filePath) throws {
        let url = URL(filePath: testFile).deletingLastPathComponent().appending(path: "Golden/\(name)").standardized
        let wanted = (try? Data(contentsOf: url)).map { String(decoding: $0, as: UTF8.self) }
        guard wanted != text else { return }
        guard ProcessInfo.processInfo.environment["UPDATE_GOLDEN"] == "1" else {
            throw Mismatch(description: "Golden/\(name): \(difference(wanted, text)); set UPDATE_GOLDEN=1 to accept it")
        }
        try FileManager.default.createDirectory(
            at: url.deletingLastPathComponent(),
            withIntermediateDirectories: true
        )
        try Data(text.utf8).write(to: url)
        throw Mismatch(description: "Golden/\(name) was rewritten; review the difference and run again")
    }

    private static func difference(_ wanted: String?, _ text: String) -> String {
        guard let wanted else { return "the file does not exist; the text is\n\(text)" }
        let old = wanted.split(separator: "\n", omittingEmptySubsequences: false)
        let new = text.split(separator: "\n", omittingEmptySubsequences: false)
        let line = zip(old, new).enumerated().first { $1.0 != $1.1 }?.offset ?? min(old.count, new.count)
        let (left, right) = (line < old.count ? old[line] : "", line < new.count ? new[line] : "")
        return "line \(line + 1) is\n\(right)\ninstead of\n\(left)\nin\n\(text)"
    }
}
