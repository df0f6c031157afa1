// SPDX-License-Identifier: Apache-2.0
import Assets
import ClusterAPI
import Core

/// Has the digests that a mirror gives confirmed by whoever makes the files; see <doc:0006-mirrors-need-a-witness>.
struct MirrorCheck {
    let inventory: AssetInventory

    /// The variable with the URLs of the operator's own repositories, separated by spaces.
    static let variable = "KOPSLITE_TRUSTED_REPOSITORIES"

    /// Who knows a file's real digest.
    private enum Witness: Sendable {
        /// The URL of a digest, or of a list of them, on the project's own site.
        case site(String)
        /// The agent that came with the CLI.
        case installation
        /// The digest that the spec states.
        case spec(String)
        case nobody
    }

    /// One line for each file that its witness contradicts, or that has none.
    func objections(to entries: [AssetLock.Entry]) async throws -> [String] {
        let base = inventory.repository().base
        guard !isTrusted(base) else { return [] }
        var requests: [String: AssetResolver.Request] = [:]
        for architecture in inventory.cluster.architectures {
            for request in try inventory.files(for: architecture) {
                requests[architecture.qualified(request.name)] = request
            }
        }
        let world = inventory.world
        // All at once, so that a machine without a way to the internet waits for a single time-out.
        return await withTaskGroup(of: String?.self, returning: [String].self) { group in
            // What the mirror lacks has its digest from the witness already.
            for entry in entries where entry.sources.first == "\(base)/\(entry.path)" {
                let witness = Self.witness(for: requests[entry.name])
                group.addTask { await Self.objection(to: entry, by: witness, in: world) }
            }
            var lines: [String] = []
            for await line in group { if let line { lines.append(line) } }
            return lines.sorted()
        }
    }

    /// Whether a repository is the official one, or the operator's own.
    private func isTrusted(_ base: String) -> Bool {
        let own = (inventory.world.environment[Self.variable] ?? "").split(separator: " ")
        return base == AssetCatalogue.releaseSite || base.hasPrefix("file://")
            || own.contains { AssetResolver.bare(String($0)) == base }
    }

    /// Depends on the request alone, so that a mirror cannot choose what the witness is asked.
    private static func witness(for request: AssetResolver.Request?) -> Witness {
        guard let request else { return .nobody }
        guard let origin = request.origin else {
            // The official archives of that etcd release will not do, so a repository has its own.
            return request.name == "etcd" ? .nobody : .site("\(AssetCatalogue.releaseSite)/\(request.path).sha256")
        }
        switch origin {
        case .project(_, let digests): return .site(digests)
        case .installation: return .installation
        case .stated(_, let sha256): return .spec(sha256)
        }
    }

    private static func objection(to entry: AssetLock.Entry, by witness: Witness, in world: any World) async -> String?
    {
        let claim = "\(entry.path) has the SHA-256 \(entry.sha256) in the file repository"
        do {
            let real: String?
            let place: String
            switch witness {
            case .nobody: return "\(claim), and no official site can confirm it"
            case .site(let url):
                real = try await AssetResolver.digest(of: entry.path, at: url, http: world.downloads)
                place = "at \(url)"
            case .installation:
                real = try world.agent(named: entry.name)?.sha256
                place = "next to this program"
            case .spec(let sha256):
                real = sha256
                place = "in the spec"
            }
            guard let real else { return "\(claim), and there is nothing \(place) to confirm it" }
            return real == entry.sha256 ? nil : "\(claim), but \(real) \(place)"
        } catch {
            // The error's own remedy would be about a file repository.
            return "\(claim), which cannot be confirmed: \((error as? Failure)?.chain ?? String(describing: error))"
        }
    }
}
