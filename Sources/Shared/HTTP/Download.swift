// SPDX-License-Identifier: Apache-2.0
public import SystemPackage

/// A download into a file.
public struct Download: Sendable {
    /// The absolute URL (`http`, `https`, `file`).
    public var url: String
    /// The target; existing content is taken as the beginning of the file.
    public var file: FilePath
    /// The time limits.
    public var timeouts = Timeouts()
    /// The total size in bytes, if known; a source with a different size is refused.
    public var size: Int64?
    /// Whether redirects are followed; otherwise they cause a permanent `redirect-refused`.
    public var followsRedirects = true
    /// Receives the progress as bytes arrive, and about once a second otherwise; called from any thread, must not
    /// block.
    public var progress: @Sendable (DownloadProgress) -> Void = { _ in }
}

/// The progress of a download.
public struct DownloadProgress: Sendable, Equatable {
    /// The number of bytes since the last call.
    public var arrived: Int
    /// The total size, once the source has provided it.
    public var total: Int64?
}
