// SPDX-License-Identifier: Apache-2.0
import Addons
import Catalogue
import ClusterAPI
import Core

/// Reads the channels, manifests and charts of `spec.addons`; what a source that is down has given before is kept.
struct CustomAddons {
    let resolver: AddonResolver

    private var spec: ClusterSpec { resolver.cluster.cluster.spec }
    private var earlier: PublishedAddons { resolver.earlier ?? PublishedAddons() }

    func add(to result: inout ResolvedAddons) async throws {
        guard !resolver.isUrgent else {
            for key in Set(earlier.index.addons.keys).union(earlier.manifests.keys)
            where Addon.Origin.split(key).origin == .custom {
                keep(key, in: &result)
            }
            return
        }
        for url in spec.addons.compactMap({ ManifestURL($0.manifest) }) { try await add(from: url, to: &result) }
        for chart in spec.charts { try await add(chart: chart, to: &result) }
        try warnOfSecrets(in: &result)
        try ChartNamespaces.declare(of: spec.charts, in: &result.published)
        // Its source may have left the spec already.
        for override in spec.addonOverrides where override.managed == false {
            let key = Addon.Origin.custom.key(of: override.name)
            let isKnown = earlier.manifests[key] != nil || earlier.index.addons[key] != nil
            if isKnown, result.published.index.addons[key] == nil {
                try release(override.name, inputs: [:], in: &result)
            }
        }
    }

    private func warnOfSecrets(in result: inout ResolvedAddons) throws {
        let charts = spec.charts.filter { $0.spec.skipHooks == true }
        guard !charts.isEmpty else { return }
        let secrets = UndeclaredSecrets(among: try result.published.addons().flatMap(\.objects))
        for chart in charts {
            let key = Addon.Origin.custom.key(of: chart.name)
            guard let manifest = result.published.manifests[key] else { continue }
            result.warnings += secrets.warnings(about: try Addon(key: key, json: manifest).objects, of: chart.name)
        }
    }

    private func add(from url: ManifestURL, to result: inout ResolvedAddons) async throws {
        let kubernetes = resolver.cluster.servedVersion
        let source = "\(url.text) \(kubernetes)".utf8.sha256
        let channel: AddonChannel
        do {
            channel = try await resolver.reader.channel(at: url)
        } catch let failure as Failure where failure.code == AddonReader.unavailable {
            let known = earlier.index.addons.filter { $0.value.inputs?["source"] == source }
            guard !known.isEmpty,
                known.allSatisfy({
                    let name = Addon.Origin.split($0).name
                    return $1.inputs?["override"] == digest(ofOverride: name)
                        || spec.override(of: name)?.managed == false
                })
            else { throw failure }
            for (key, entry) in known {
                let name = Addon.Origin.split(key).name
                if spec.override(of: name)?.managed == false {
                    try release(name, inputs: entry.inputs ?? [:], in: &result)
                } else {
                    keep(key, in: &result)
                }
            }
            return result.warnings.append("\(failure.chain); what was published from it stays as it is")
        }
        for (name, warning) in channel.omissions(for: kubernetes) {
            try release(name, inputs: ["source": source, "override": digest(ofOverride: name)], in: &result)
            result.warnings.append(warning)
        }
        for entry in channel.entries(for: kubernetes) {
            let file = "\(entry.manifest.text) \(entry.hash ?? "") \(entry.version?.description ?? "")".utf8.sha256
            let inputs = ["source": source, "file": file, "override": digest(ofOverride: entry.name)]
            guard spec.override(of: entry.name)?.managed != false else {
                try release(entry.name, inputs: inputs, in: &result)
                continue
            }
            do {
                try await add(entry, inputs: inputs, to: &result)
            } catch let failure as Failure where failure.code == AddonReader.unavailable {
                let key = Addon.Origin.custom.key(of: entry.name)
                guard earlier.index.addons[key]?.inputs == inputs else { throw failure }
                keep(key, in: &result)
                result.warnings.append("\(failure.chain); what was published from it stays as it is")
            }
        }
    }

    private func add(
        _ entry: AddonChannel.Entry,
        inputs: [String: String],
        to result: inout ResolvedAddons
    ) async throws {
        let addon = try await resolver.reader.addon(entry)
        let objects =
            try spec.override(of: entry.name)?.patching(addon.objects, parse: YamlDocument.manifest) ?? addon.objects
        var record = AddonIndex.Entry()
        (record.version, record.inputs) = (entry.version?.description, inputs)
        (record.prune, record.rolls) = (
            entry.prune.isEmpty ? nil : entry.prune, entry.rolls.isEmpty ? nil : entry.rolls
        )
        let manifest = try resolver.manifest(of: objects, from: entry.manifest.description, &record)
        try publish(manifest, record, named: entry.name, in: &result)
    }

    private func add(chart: ChartRelease, to result: inout ResolvedAddons) async throws {
        guard spec.override(of: chart.name)?.managed != false else {
            return try release(chart.name, inputs: [:], in: &result)
        }
        let addon = try ChartAddon(chart, of: resolver, after: result.published)
        let made = try await addon.resolve(warnings: &result.warnings)
        try publish(made.manifest, made.record, named: chart.name, in: &result)
    }

    private func publish(
        _ manifest: [UInt8],
        _ record: AddonIndex.Entry,
        named name: String,
        in result: inout ResolvedAddons
    ) throws {
        try insert(record, named: name, in: &result)
        result.published.manifests[Addon.Origin.custom.key(of: name)] = manifest
        let own = result.published.manifests.filter { Addon.Origin.split($0.key).origin == .custom }
        guard own.values.reduce(0, { $0 + $1.count }) <= AddonReader.sizeLimit else {
            throw CommandFailure(
                "with \(name), the add-ons of spec.addons are larger than \(AddonReader.sizeLimit >> 20) MiB",
                remedy: "apply the largest with kubectl instead"
            )
        }
    }

    private func release(_ name: String, inputs: [String: String], in result: inout ResolvedAddons) throws {
        var record = AddonIndex.Entry()
        (record.isManaged, record.inputs) = (false, inputs)
        try insert(record, named: name, in: &result)
    }

    /// Two channels may have entries of one name for different releases.
    private func insert(_ record: AddonIndex.Entry, named name: String, in result: inout ResolvedAddons) throws {
        let key = Addon.Origin.custom.key(of: name)
        guard result.published.manifests[key] != nil else {
            result.published.index.addons[key] = record
            return
        }
        guard record.isManaged else { return }
        throw CommandFailure(
            "spec.addons has two add-ons with the name \(name)",
            remedy: "rename a file or a chart's release, or list the files in a channel under different names"
        )
    }

    private func keep(_ key: String, in result: inout ResolvedAddons) {
        (result.published.index.addons[key], result.published.manifests[key]) = (
            earlier.index.addons[key], earlier.manifests[key]
        )
    }

    private func digest(ofOverride name: String) -> String {
        (((try? spec.override(of: name)?.document.encoded(pretty: false)) ?? []) + (resolver.rewrite?.text ?? "").utf8)
            .sha256
    }
}
