// SPDX-License-Identifier: Apache-2.0

/// The release of kopslite, nodeup and protokube, which are published together.
public enum Release {
    /// As printed by `--version`.
    public static let version = "0.6.0"
}
