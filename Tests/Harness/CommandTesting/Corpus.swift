// SPDX-License-Identifier: Apache-2.0
import Testing

/// Other projects' files, which tests read and the repository does not hold.
enum Corpus {
    /// Why a test that needs them does not run.
    static let remedy: Comment = "the corpus is missing: run make corpus, or set KOPS_CORPUS"
}
