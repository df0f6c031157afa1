// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials
import HTTP
import KnownPlatforms
import NodeAPI
import NodeBuilders
import NodeOS
import NodeTasks
import PKI
import Platform
import StateStore
import SystemPackage

/// Asks whether the machine's certificates are valid now; since the clock may be what is wrong, it is never the only judge.
struct ValidityProbe: Sendable {
    private typealias Dated = (path: FilePath, facts: CertificateFacts)

    let context: ProbeContext
    /// Opens the store so that a request carries the machine's code, like all else among its reports.
    var open: @Sendable (BootConfig, any NodeReader) throws -> any StateStore = {
        AuthenticatedStore(try $0.writableStore(), keys: MachineKeyFile(on: $1))
    }

    private var node: any NodeReader { context.node }
    private var isWorker: Bool { context.inputs.config.role == .node }
    private var authorities: String { context.inputs.config.certificateAuthorities[KeysetName.kubernetes] ?? "" }

    private static let (client, serving) = (NodePaths.requestedCertificates[0], NodePaths.requestedCertificates[1])

    func symptoms() async throws -> [Symptom] {
        try await [issued(), requested()].compactMap(\.self)
    }

    /// Those that nodeup issues; all readers but kubelet take a new one by themselves.
    private func issued() async throws -> Symptom? {
        let invalid = try await invalid(among: context.required.certificates.map(\.certificate))
        let tasks = context.required.certificates.filter { task in invalid.contains { $0.path == task.certificate } }
        guard let first = invalid.first else { return nil }
        // A new one would be of no use to anybody, and the present one is good again once the clock is.
        guard try await tasks[0].authority(on: node)?.isValid(at: context.now()) == true else {
            let hint = "nor is its authority; correct the clock, or rotate the authority if that has ended"
            return Symptom(.fault(after: .seconds(30)), of: "issued certificates", failure(of: first, hint: hint))
        }
        let failure = failure(of: first, hint: "correct the clock if it is wrong; then run \(context.nodeupApply)")
        return Symptom(lossOf: "issued certificates", failure) { node in
            let own = NodePaths.nodeIdentity(of: .controlPlane)
            for task in tasks {
                try await task.converge(on: node)
                if own.contains(task.certificate) { try await CertificateProbe.restartKubelet(on: node) }
            }
        }
    }

    /// Those that kubelet requests, which are given up only if the API server's clock agrees.
    private func requested() async throws -> Symptom? {
        let lacksClient = try await node.status(of: Self.client) == nil
        let paths = [isWorker && lacksClient ? JoinCertificateTask.path : Self.client, Self.serving]
        let doubted = try await invalid(among: paths)
        guard let first = doubted.first else { return nil }
        let subject = "kubelet's certificates"
        guard let time = await serverTime() else {
            let hint = "it is replaced once an API server answers; check that, and this machine's clock"
            return Symptom(.fault(after: .seconds(30)), of: subject, failure(of: first, hint: hint))
        }
        let invalid = doubted.filter { !$0.facts.isValid(at: time) }
        guard let first = invalid.first else {
            let hint = "the API server's clock says that it is; correct the clock that is wrong"
            return Symptom(.warning, of: subject, failure(of: first, hint: hint))
        }
        let isLockedOut = isWorker && first.path != Self.serving
        let hint = isLockedOut ? replacement : "kubelet asks for a new one; see kubectl get csr"
        return Symptom(lossOf: subject, failure(of: first, hint: hint)) { node in
            if isLockedOut {
                try await provideJoinCertificate(validAt: time, on: node)
                // It would take the place of the join certificate.
                try await node.remove(NodePaths.spareCertificate)
            }
            for (path, _) in invalid where path != JoinCertificateTask.path { try await node.remove(path) }
            try await CertificateProbe.restartKubelet(on: node)
        }
    }

    private var replacement: String {
        "the machine asks the control plane for a new one through the store; if it is not back in five minutes,"
            + " \(context.replacement)"
    }

    /// Takes the control plane's answer, or else asks for one and throws.
    private func provideJoinCertificate(validAt time: Date, on node: any NodeWriter) async throws {
        func isUsable(_ pem: String) -> Bool {
            CertificateInspector.isJoinCertificate(pem, of: context.machine, issuedByAnyOf: authorities)
                && (try? CertificateInspector.inspect(pem: pem))?.isValid(at: time) == true
        }
        let join = try await node.text(at: JoinCertificateTask.path) ?? ""
        if isUsable(join) { return }
        guard let key = try await RenewalKey.read(on: node) else {
            throw Failure(.permanent, code: "renewal-key-missing", "\(RenewalKey.path) is missing or damaged")
        }
        let boot = context.inputs.boot
        let layout = ClusterLayout(clusterName: boot.clusterName)
        let renewal = try CertificateRenewal(of: boot.instance, in: open(boot, node), layout: layout)
        if let pem = try await renewal.answer(openedWith: key), isUsable(pem) {
            return try await JoinCertificateTask.install(pem, on: node)
        }
        let former = try CertificateInspector.holder(of: await node.text(at: Self.client) ?? join)
        try await renewal.ask(with: key, certificate: former.certificate, prove: former.sign)
        throw Failure(.waiting, code: "renewal-awaited", "the control plane has yet to answer the machine's request")
    }

    /// Leaves out what is missing or damaged.
    private func invalid(among paths: [FilePath]) async throws -> [Dated] {
        var found: [Dated] = []
        for path in paths {
            let pem = try await node.text(behind: path) ?? ""
            guard let facts = try? CertificateInspector.inspect(pem: pem) else { continue }
            if !facts.isValid(at: context.now()) { found.append((path, facts)) }
        }
        return found
    }

    /// Even a refusal has a date, so this needs no certificate.
    private func serverTime() async -> Date? {
        let network = context.inputs.config.network
        let request = HTTPRequest(
            url: "https://\(network.apiHost):\(network.apiPort)/livez",
            identity: TLSIdentity(authorities: authorities),
            timeouts: Timeouts(connect: .seconds(2), total: .seconds(5), stall: .seconds(5))
        )
        let header = (try? await context.http.send(request))?.headers.first { $0.name == "date" }
        // As in `Sun, 06 Nov 1994 08:49:37 GMT`.
        let words = header?.value.split(separator: " ") ?? []
        let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
        guard words.count == 6, let month = months.firstIndex(of: words[2]) else { return nil }
        return try? Date("\(words[3])-\(month < 9 ? "0" : "")\(month + 1)-\(words[1])T\(words[4])Z", strategy: .iso8601)
    }

    private func failure(of certificate: Dated, hint: String) -> Failure {
        let (start, end) = (certificate.facts.notBefore, certificate.facts.notAfter)
        let period = "it lasts from \(start.formatted(.iso8601)) until \(end.formatted(.iso8601))"
        return Failure(
            .transient,
            code: "certificate-not-valid",
            "the certificate \(certificate.path) is not valid now: \(period)",
            hint: hint
        )
    }
}
