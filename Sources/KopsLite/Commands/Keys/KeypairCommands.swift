// SPDX-License-Identifier: Apache-2.0
import ArgumentParser
import ClusterAPI
import ClusterState
import Foundation
import Keys
import PKI
import StateStore

struct CreateKeypairCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "keypair",
        abstract: "Add a keypair to a keyset. It is trusted, but signs only once it is promoted.",
        discussion: "A new signing key needs no promotion: it signs all generations from the next one on, together with"
            + " the old key. A role's new reader key goes to the machines that are launched from then on."
    )

    @OptionGroup var options: KeypairOptions
    @Option(help: "How many years it is valid; defaults to 10. Keys of \(KeysetName.serviceAccount) do not expire.")
    var years: Int?
    @Option(help: "A file with the certificate of your own CA; without --key, it is only trusted.")
    var cert: String?
    @Option(help: "A file with your own private key.")
    var key: String?
    @Flag(help: "Let it sign at once, which is for a cluster before its first update.")
    var primary = false

    func validate() throws {
        if cert != nil || key != nil || primary, !KeysetName.controlPlane.contains(options.keyset) {
            throw ValidationError(
                "--cert, --key and --primary are for one of \(KeysetName.controlPlane.joined(separator: ", "))"
            )
        }
        if cert != nil, years != nil { throw ValidationError("--cert and --years exclude each other") }
        guard let years else { return }
        guard (1...100).contains(years) else {
            throw ValidationError("--years must be between 1 and 100, not \(years)")
        }
        guard !([KeysetName.serviceAccount] + KeysetChange.readers).contains(options.keyset) else {
            throw ValidationError("--years is not valid for \(options.keyset), whose keys do not expire; leave it out")
        }
    }

    func run(in context: CommandContext) async throws {
        let files = [("--cert", cert), ("--key", key)].flatMap { option, file in file.map { [option, $0] } ?? [] }
        try await options.change("create", files + (primary ? ["--primary"] : []), in: context) {
            try await change($0, context)
        }
    }

    private func change(_ all: [KeysetChange], _ context: CommandContext) async throws -> KeypairOptions.Outcome? {
        let work = all[0]
        if let reader = work.reader {
            let next =
                switch reader {
                case .admin: "Once every operator has it, distrust the old keypair."
                case .controlPlane: "Only new machines get it: replace each control-plane machine, then promote it."
                case .node: "Only new workers get it: replace each worker, then distrust the old keypair."
                }
            return (["Created keypair \(work.name)/\(try await work.createKey(of: reader))"], next)
        }
        let years = years ?? 10
        if work.isSigning {
            let key = SigningKey(notAfter: context.world.now.addingTimeInterval(Double(years) * 365 * 86400))
            try await work.applyToSigning { $0.append(key) }
            return (["Created keypair signing/\(key.id)"], nil)
        }
        var added: [String: String] = [:]
        for work in all { added[work.name] = try await work.addedEarlier(isPrimary: primary) }
        for work in all where added[work.name] == nil {
            let pair = try ownPair(context) ?? work.newPair(years: years)
            try await work.add(pair, isPrimary: primary)
            added[work.name] = pair.id
        }
        return (all.map { "Created keypair \($0.name)/\(added[$0.name] ?? "")" }, nil)
    }

    private func ownPair(_ context: CommandContext) throws -> Keyset.Pair? {
        guard cert != nil || key != nil else { return nil }
        let texts = try [cert, key].map { try $0.map { String(decoding: try context.readFile($0), as: UTF8.self) } }
        do {
            return try .own(
                certificate: texts[0],
                key: texts[1],
                name: options.keyset,
                years: years ?? 10,
                isBare: options.keyset == KeysetName.serviceAccount,
                now: context.world.now
            )
        } catch let refusal as Keyset.Pair.Refusal {
            throw CommandFailure(
                "\([cert, key].compactMap(\.self).joined(separator: " and ")): \(refusal.reason)",
                remedy: refusal.remedy
            )
        }
    }
}

struct PromoteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "promote",
        abstract: "Make a keypair the one that signs for its keyset.",
        subcommands: [PromoteKeypairCommand.self]
    )
}

struct PromoteKeypairCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "keypair",
        abstract: "Make a keypair the one that signs for its keyset."
    )

    @OptionGroup var options: KeypairOptions
    @Argument(help: "The keypair's ID; defaults to the newest one.")
    var id: String?

    func validate() throws { try options.refuseAll(beside: [id].compactMap(\.self)) }

    func run(in context: CommandContext) async throws {
        try await options.change("promote", [id].compactMap(\.self), in: context) { try await change($0, context) }
    }

    private func change(_ all: [KeysetChange], _ context: CommandContext) async throws -> KeypairOptions.Outcome? {
        let work = all[0]
        if work.reader == .controlPlane {
            try await work.promoteControlPlaneKey(id)
            let next = "Once that is applied, write every Secret again, and distrust the old keypair."
            return (["Promoted keypair \(work.name)"], next)
        }
        guard !work.isSigning, work.reader == nil else {
            throw CommandFailure(
                "\(work.name) keys are not promoted: each is used as soon as it is created",
                remedy: "to retire the old one: kopslite distrust keypair \(work.name) ID --name \(work.cluster.name)"
            )
        }
        var due: [(work: KeysetChange, id: String?)] = []
        let isResumed = work.command?.isResumed == true
        let takesNewest = options.isAll || isResumed && id == nil
        for work in all {
            let id = takesNewest ? try await work.neighbours().newer.last : id
            if takesNewest, id == nil { continue }
            try await work.checkPodsTrust(id, context.world)
            try await work.checkDiscoveryStore(id, context.world)
            due.append((work, id))
        }
        guard !due.isEmpty || isResumed else {
            context.console.line("No keypair is newer than the one that signs.")
            return nil
        }
        for (work, id) in due { try await work.apply([.promote(id)]) }
        return (due.map { "Promoted keypair \($0.work.name)" }, due.compactMap(\.work.accessEnds).first)
    }
}

struct TrustCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "trust",
        abstract: "Trust a distrusted keypair again.",
        subcommands: [TrustKeypairCommand.self]
    )
}

struct TrustKeypairCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "keypair",
        abstract: "Trust a distrusted keypair again."
    )

    @OptionGroup var options: KeypairOptions
    @Argument(help: "The keypairs' IDs.")
    var ids: [String]

    func validate() throws { try options.refuseAll(beside: ids) }

    func run(in context: CommandContext) async throws {
        try await options.change("trust", ids, in: context) { try await change($0, context) }
    }

    private func change(_ all: [KeysetChange], _ context: CommandContext) async throws -> KeypairOptions.Outcome? {
        let work = all[0]
        guard !work.isSigning, work.reader == nil else {
            throw CommandFailure(
                "a distrusted \(work.name) key cannot be trusted again",
                remedy: "create a new one with kopslite create keypair \(work.name) --name \(work.cluster.name)"
            )
        }
        try await work.apply(ids.map(KeysetStep.trust))
        return (ids.map { "Trusted keypair \(work.name)/\($0)" }, nil)
    }
}

struct DistrustCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "distrust",
        abstract: "Revoke a key pair.",
        subcommands: [DistrustKeypairCommand.self]
    )
}

struct DistrustKeypairCommand: ContextCommand {
    static let configuration = CommandConfiguration(
        commandName: "keypair",
        abstract: "Revoke a key pair: certificates and tokens it has signed are no longer accepted."
    )

    @OptionGroup var options: KeypairOptions
    @Argument(help: "The keypairs' IDs; defaults to those that are older than the one that signs.")
    var ids: [String] = []

    func validate() throws { try options.refuseAll(beside: ids) }

    func run(in context: CommandContext) async throws {
        try await options.change("distrust", ids, in: context) { try await change($0, context) }
    }

    private func change(_ all: [KeysetChange], _ context: CommandContext) async throws -> KeypairOptions.Outcome? {
        let work = all[0]
        if work.isSigning || work.reader != nil {
            guard ids.count == 1 else {
                throw CommandFailure(
                    "\(work.name) keys are distrusted one by one",
                    remedy: "name one ID from kopslite get keypairs \(work.cluster.name)"
                )
            }
            if let reader = work.reader {
                try await work.distrustKey(ids[0], of: reader)
            } else {
                try await work.distrustSigningKey(ids[0])
            }
            return (["Distrusted keypair \(work.name)/\(ids[0])"], nil)
        }
        var due: [(work: KeysetChange, ids: [String])] = []
        for work in all {
            let ids = ids.isEmpty ? try await work.neighbours().older : ids
            for id in ids { try await work.checkTokens(of: id, context.world) }
            if !ids.isEmpty { due.append((work, ids)) }
        }
        guard !due.isEmpty || work.command?.isResumed == true else {
            context.console.line("No trusted keypair is older than the one that signs.")
            return nil
        }
        for (work, ids) in due { try await work.apply(ids.map(KeysetStep.distrust)) }
        let done = due.flatMap { work, ids in ids.map { "Distrusted keypair \(work.name)/\($0)" } }
        return (done, due.compactMap(\.work.accessEnds).first)
    }
}
