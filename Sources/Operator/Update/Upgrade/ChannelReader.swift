// SPDX-License-Identifier: Apache-2.0
package import ClusterState
import Core
import Foundation
import HTTP

/// Finds a channel by what `spec.channel` says: `stable`, `none`, the name of one of kops' channels, a URL or a path.
package struct ChannelReader: Sendable {
    private let world: any World
    private let readFile: @Sendable (String) throws -> [UInt8]
    private let parse: @Sendable (_ text: String, _ name: String) throws -> Channel

    /// Where kops looks for a channel that has only a name.
    static let kopsChannels = "https://raw.githubusercontent.com/kubernetes/kops/master/channels/"

    /// Creates a reader; `parse` is given a file's YAML and its name.
    package init(
        in world: any World,
        readFile: @escaping @Sendable (String) throws -> [UInt8],
        parse: @escaping @Sendable (_ text: String, _ name: String) throws -> Channel
    ) {
        self.world = world
        self.readFile = readFile
        self.parse = parse
    }

    package func channel(at location: String) async throws -> Channel {
        if location.isEmpty || location == Channel.stable.name { return .stable }
        if location == Channel.disabled.name { return .disabled }
        return try parse(String(decoding: try await bytes(at: location), as: UTF8.self), location)
    }

    private func bytes(at location: String) async throws -> [UInt8] {
        if location.allSatisfy(\.isLetter) { return try await download(Self.kopsChannels + location) }
        if location.hasPrefix("https://") || location.hasPrefix("http://") { return try await download(location) }
        guard location.contains("://") else { return try readFile(location) }
        guard let url = URL(string: location), url.isFileURL else {
            throw CommandFailure("cannot read the channel \(location)", remedy: Self.remedy)
        }
        return try readFile(url.path)
    }

    private static let remedy =
        "use --channel with stable, a path, or a URL that starts with https://, http:// or file://"

    private func download(_ url: String) async throws -> [UInt8] {
        func failure(_ cause: any Error) -> Failure {
            Failure(
                .transient,
                code: "channel-unavailable",
                "cannot read the channel \(url)",
                hint: Self.remedy,
                cause: cause
            )
        }
        let response: HTTPResponse
        do {
            response = try await world.downloads.send(HTTPRequest(url: url, bodyLimit: 4 << 20, decompresses: true))
        } catch {
            throw failure(error)
        }
        guard response.status == 200 else { throw failure(CommandFailure("HTTP status \(response.status)")) }
        return response.body
    }
}
