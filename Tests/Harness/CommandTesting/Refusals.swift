// SPDX-License-Identifier: Apache-2.0
import Testing

extension Bench.Result {
    /// Checks the exit status: 0 for success, even with a warning, 1 for an error, and 2 for a check that has failed.
    @discardableResult
    func exited(_ status: Int32, at source: SourceLocation = #_sourceLocation) -> Self {
        #expect(code == status, "\(text)", sourceLocation: source)
        return self
    }

    /// Checks that the command has ended with an error, and has said all these words.
    func expectRefusal(_ words: String..., at source: SourceLocation = #_sourceLocation) {
        expectRefusal(words, at: source)
    }

    fileprivate func expectRefusal(_ words: [String], at source: SourceLocation) {
        exited(1, at: source)
        for word in words { #expect(notes.contains(word), "\(word): \(text)", sourceLocation: source) }
    }
}

extension Bench {
    /// Runs a command that has to be refused with all these words and without a change to the store.
    ///
    /// - Returns: Its complaint.
    @discardableResult
    func refuse(
        _ line: String...,
        saying words: String...,
        at source: SourceLocation = #_sourceLocation
    ) async -> String {
        let (writes, keys) = await (store.count, store.keys)
        let result = await run(line.joined(separator: " "))
        result.expectRefusal(words, at: source)
        let isUnchanged = await (store.count, store.keys) == (writes, keys)
        #expect(isUnchanged, "the refusal comes after a write: \(result.text)", sourceLocation: source)
        return result.notes
    }
}
