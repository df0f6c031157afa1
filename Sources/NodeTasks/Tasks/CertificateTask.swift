// SPDX-License-Identifier: Apache-2.0
public import Convergence
import Core
public import FoundationEssentials
public import NodeOS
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
        guard let pem = try await node.text(of: certificate) else { return "no certificate" }
        guard let keyText = try await node.text(of: key) else { return "no key" }
        guard let facts = try? CertificateInspector.inspect(pem: pem) else { return "unreadable" }
        guard facts.belongs(toPrivateKey: keyText) else { return "does not match its key" }
        guard facts.says(profile) else { return "CN=\(facts.commonName) with other names or usages" }
        guard let keyset = try await keyset(on: node), facts.isIssued(by: keyset) else { return "signed by another CA" }
        return facts.isDue(at: now(), authorityEnd: keyset.end) ? "expires soon" : nil
    }

    func keyset(on node: any NodeReader) async throws -> Keyset? {
        switch signer {
        case .keyset(let keyset): return keyset
        case .file(let path):
            guard let text = try await node.text(of: path) else { return nil }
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
