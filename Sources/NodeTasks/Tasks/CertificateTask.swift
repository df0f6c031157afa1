// SPDX-License-Identifier: Apache-2.0
public import Convergence
import Core
public import FoundationEssentials
public import NodeProtocols
public import PKI
public import SystemPackage

/// A certificate and its key, issued on the machine and kept by later runs.
///
/// - Shape: `certificate` {`certificate`, `key`, `profile`, `signer`, `mode` (of the key, `0600` for a new one),
///   `owner`, `group`, `ensure`}; `signer` is {`keyset`: a keyset} or {`path`: the path of a keyset file on the
///   machine}.
/// - Reissued if it cannot be read, differs from the profile, was not signed by the keyset, does not match its key, or
///   has passed two thirds of its lifetime. The profile's `days` apply to new certificates only.
public struct CertificateTask: DeclaredTask {
    /// The authority that signs.
    public enum Signer: Sendable, Equatable, CustomStringConvertible {
        case keyset(Keyset)
        /// A file on the machine that contains a keyset as JSON.
        case file(FilePath)

        /// The keyset's name or path, never a key.
        public var description: String {
            switch self {
            case .keyset(let keyset): keyset.name
            case .file(let path): path.string
            }
        }
    }

    /// The current state.
    public struct Found: Sendable, Equatable {
        /// Why it has to be reissued; `nil` if it is good.
        var fault: String?
        /// `nil` if the file does not exist.
        var certificate: FoundAttributes?
        var key: FoundAttributes?
    }

    /// Effects on a certificate.
    public enum Step: PlannedStep {
        case issue(fault: String?, subject: String)
        case setCertificateAttributes(AttributesStep)
        case setKeyAttributes(AttributesStep)
        case remove

        /// The first line in a plan.
        public var change: Change {
            switch self {
            case .issue(let fault, let subject):
                Change("certificate", from: fault.map { .text($0) }, to: .text(subject))
            case .setCertificateAttributes(let step), .setKeyAttributes(let step): step.change
            case .remove: Change("certificate", from: .text("present"))
            }
        }
        /// All lines in a plan.
        public var changes: [Change] {
            switch self {
            case .setCertificateAttributes(let step): step.changes
            case .setKeyAttributes(let step):
                step.changes.map { Change("key's \($0.field)", from: $0.from, to: $0.to) }
            case .issue, .remove: [change]
            }
        }
    }

    /// The name of this kind in a tasks file.
    public static let kind = "certificate"
    /// The task's identifier.
    public var id: TaskID
    /// The tasks it depends on.
    public var after: [TaskID]
    /// The certificate's path (PEM).
    public let certificate: FilePath
    /// The key's path (PEM).
    public let key: FilePath
    let profile: CertificateProfile
    let signer: Signer
    /// Applied to the key; the certificate gets the same owner, and mode 0644 if new.
    let attributes: Attributes
    /// Whether it should exist.
    public let ensure: Ensure
    let now: @Sendable () -> Date

    /// Declares a certificate.
    public init(
        certificate: FilePath,
        key: FilePath,
        profile: CertificateProfile,
        signer: Signer,
        mode: UInt16? = nil,
        owner: String? = nil,
        group: String? = nil,
        ensure: Ensure = .present,
        id: TaskID? = nil,
        after: [TaskID] = [],
        now: @escaping @Sendable () -> Date = { Date() }
    ) {
        self.id = id ?? Self.defaultID(certificate.string)
        self.after = after
        self.certificate = certificate
        self.key = key
        self.profile = profile
        self.signer = signer
        self.attributes = Attributes(mode: mode, owner: owner, group: group)
        self.ensure = ensure
        self.now = now
    }

    /// Decodes the task from a tasks file.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(decoder, "certificate", "key", "profile", "signer", "mode", "owner", "group")
        let ensure = try fields.ensure()
        let attributes = try Attributes(fields)
        let isFull = ensure == .present
        self.init(
            certificate: try fields.path("certificate"),
            key: try fields.path("key"),
            profile: isFull ? try fields.value("profile", ProfileValue.self).profile : Self.noProfile,
            signer: isFull ? try fields.value("signer", SignerValue.self).signer : .file("/"),
            mode: attributes.mode,
            owner: attributes.owner,
            group: attributes.group,
            ensure: ensure
        )
        guard key != certificate else { throw fields.refuse("key", "must not be the certificate's path") }
    }

    private static let noProfile = CertificateProfile(commonName: "", usages: [])

    var certificateAttributes: Attributes {
        Attributes(owner: attributes.owner, group: attributes.group)
    }

    /// The fields that identify the object for removal.
    public var naming: [String: String]? { ["certificate": certificate.string, "key": key.string] }
    /// The objects it manages and uses.
    public var claims: Claims {
        guard ensure == .present else { return Claims(clears: [certificate, key]) }
        var uses = attributes.uses
        if case .file(let path) = signer { uses.append(.path(path)) }
        return Claims(owns: [.path(certificate), .path(key)], uses: uses)
    }

    /// Reads the current state.
    public func find(on node: any NodeReader) async throws -> Found? {
        let found = Found(
            fault: ensure == .present ? try await fault(on: node) : nil,
            certificate: try await attributes(of: certificate, wanted: certificateAttributes, on: node),
            key: try await attributes(of: key, wanted: attributes, on: node)
        )
        return found.certificate == nil && found.key == nil ? nil : found
    }

    private func attributes(
        of path: FilePath,
        wanted: Attributes,
        on node: any NodeReader
    ) async throws -> FoundAttributes? {
        let place = ensure == .present ? try await node.destination(of: path) : path
        guard let status = try await node.status(of: place) else { return nil }
        guard status.kind == .regular || status.kind == .symlink else {
            throw typeConflict("not-a-file", at: path, status.kind, not: "a certificate")
        }
        return try await FoundAttributes(status, wanted: wanted, on: node)
    }

    private func fault(on node: any NodeReader) async throws -> String? {
        guard let pem = try await node.text(behind: certificate) else { return "no certificate" }
        guard let keyText = try await node.text(behind: key) else { return "no key" }
        guard let facts = try? CertificateInspector.inspect(pem: pem) else { return "unreadable" }
        guard facts.belongs(toPrivateKey: keyText) else { return "does not match its key" }
        guard facts.says(profile) else { return "CN=\(facts.commonName) with other names or usages" }
        guard let keyset = try await keyset(on: node), facts.isIssued(by: keyset) else { return "signed by another CA" }
        guard facts.isDue(at: now(), authorityEnd: keyset.end) else { return nil }
        return facts.isValid(at: now()) ? "expires soon" : "not valid now"
    }

    /// The certificate of the authority that signs; `nil` if it is missing or damaged.
    package func authority(on node: any NodeReader) async throws -> CertificateFacts? {
        try await keyset(on: node)?.primaryPair.flatMap { try? CertificateInspector.inspect(pem: $0.certificate) }
    }

    func keyset(on node: any NodeReader) async throws -> Keyset? {
        switch signer {
        case .keyset(let keyset): return keyset
        case .file(let path):
            guard let text = try await node.text(behind: path) else { return nil }
            // The decoder's message could quote a key, so it is dropped.
            return try? JSONDecoder().decode(Keyset.self, from: Data(text.utf8))
        }
    }

    /// Plans the steps from the current state to the declared one.
    public func plan(from found: Found?) throws -> [Step] {
        guard ensure == .present else { return found == nil ? [] : [.remove] }
        let subject = "CN=\(profile.commonName) by \(signer)"
        guard let found else { return [.issue(fault: nil, subject: subject)] }
        if let fault = found.fault { return [.issue(fault: fault, subject: subject)] }
        var steps: [Step] = []
        if let step = found.certificate.flatMap({ AttributesStep(from: $0, to: certificateAttributes) }) {
            steps.append(.setCertificateAttributes(step))
        }
        if let step = found.key.flatMap({ AttributesStep(from: $0, to: attributes) }) {
            steps.append(.setKeyAttributes(step))
        }
        return steps
    }
}

extension CertificateTask {
    /// Applies one step.
    public func apply(_ step: Step, on node: any NodeWriter) async throws {
        switch step {
        case .issue: try await issue(on: node)
        case .setCertificateAttributes(let step):
            try await step.apply(to: node.destination(of: certificate), on: node)
        case .setKeyAttributes(let step): try await step.apply(to: node.destination(of: key), on: node)
        case .remove:
            try await node.remove(certificate)
            try await node.remove(key)
        }
    }

    /// Writes the key first: until the certificate follows, `find` sees that they do not match.
    private func issue(on node: any NodeWriter) async throws {
        guard let keyset = try await keyset(on: node) else {
            throw Failure(
                .permanent,
                code: "signer-missing",
                "cannot issue \(certificate): \(signer) contains no readable keyset",
                hint: "put the authority's keyset there, or correct the signer"
            )
        }
        let issued: IssuedCertificate
        do {
            issued = try CertificateIssuer(keyset: keyset).issue(profile, now: now())
        } catch {
            throw Failure(
                .permanent,
                code: "certificate-not-issued",
                "cannot issue \(certificate)",
                hint: "correct the names and addresses of the profile, or the keyset",
                cause: error
            )
        }
        // Links stay: somebody else may read the files they lead to.
        let (certificate, key) = (try await node.destination(of: certificate), try await node.destination(of: key))
        var keyAttributes = try await attributes.resolved(for: key, on: node)
        let isNew = try await node.status(of: key)?.kind != .regular
        if isNew, keyAttributes.mode == nil { keyAttributes.mode = 0o600 }
        let certificateAttributes = try await certificateAttributes.resolved(for: certificate, on: node)
        try await node.makeParent(of: key)
        try await node.write([UInt8](issued.privateKey.utf8), to: key, attributes: keyAttributes)
        try await node.makeParent(of: certificate)
        try await node.write([UInt8](issued.certificate.utf8), to: certificate, attributes: certificateAttributes)
    }
}

extension CertificateFacts {
    /// Whether it matches a profile; the order of names is irrelevant.
    func says(_ profile: CertificateProfile) -> Bool {
        commonName == profile.commonName && organizations.sorted() == profile.organizations.sorted()
            && dnsNames.sorted() == profile.dnsNames.sorted()
            && ipAddresses.sorted() == profile.ipAddresses.map { $0.lowercased() }.sorted()
            && Set(usages) == Set(profile.usages)
    }

    /// Whether it should be renewed: two thirds of its lifetime have passed, or it is not valid now.
    ///
    /// A certificate that expires with its authority is kept until then, since a new one would not last any longer.
    func isDue(at now: Date, authorityEnd: Date) -> Bool {
        guard isValid(at: now) else { return true }
        let life = notAfter.timeIntervalSince(notBefore)
        return now.timeIntervalSince(notBefore) >= life * 2 / 3 && notAfter < authorityEnd
    }
}

/// A profile as written in a tasks file.
struct ProfileValue: Decodable {
    var profile: CertificateProfile

    init(from decoder: any Decoder) throws {
        let fields = try Fields(
            decoder,
            "commonName",
            "organizations",
            "dnsNames",
            "ipAddresses",
            "usages",
            "days"
        )
        let usages = try fields.words("usages").map { text in
            guard let usage = CertificateProfile.Usage(rawValue: text) else {
                throw fields.refuse("usages", "must be server or client")
            }
            return usage
        }
        let days = try fields.optional("days", Int.self) ?? 365
        guard (1...36_500).contains(days) else { throw fields.refuse("days", "must be between 1 and 36500") }
        guard !usages.isEmpty else { throw fields.refuse("usages", "missing") }
        profile = CertificateProfile(
            commonName: try fields.word("commonName"),
            organizations: try fields.words("organizations"),
            dnsNames: try fields.words("dnsNames"),
            ipAddresses: try fields.words("ipAddresses"),
            usages: usages,
            lifetime: .seconds(days * 86400)
        )
    }
}

/// A signer as written in a tasks file.
struct SignerValue: Decodable {
    var signer: CertificateTask.Signer

    init(from decoder: any Decoder) throws {
        let fields = try Fields(decoder, "keyset", "path")
        switch (fields.has("keyset"), fields.has("path")) {
        case (true, false): signer = .keyset(try fields.value("keyset"))
        case (false, true): signer = .file(try fields.path("path"))
        default: throw fields.refuse("keyset", "exactly one of keyset and path is required")
        }
    }
}
