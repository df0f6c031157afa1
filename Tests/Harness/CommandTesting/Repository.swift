// SPDX-License-Identifier: Apache-2.0
import Foundation

/// A path in this repository.
func inRepository(_ path: String) -> String {
    URL(fileURLWithPath: #filePath).appendingPathComponent("../../../../\(path)").standardized.path
}
