// SPDX-License-Identifier: Apache-2.0
import Core
import KubeAPI
import NodeAPI
import NodeBuilders
import NodeOS
import SystemPackage

/// Asks whether the static pods that run are those that protokube has handed to kubelet.
struct StaticPodProbe {
    let context: ProbeContext
    private var node: any NodeReader { context.node }

    func symptoms() async throws -> [Symptom] {
        guard context.inputs.config.role == .controlPlane else { return [] }
        let own = try await node.list(NodePaths.deferredManifests)
        var handed: [JSONValue] = []
        var foreign: [FilePath] = []
        // kubelet reads every file whose name does not begin with a dot.
        for name in try await node.list(NodePaths.manifests) where !name.hasPrefix(".") {
            let path = NodePaths.manifests.appending(name)
            if own.contains(name) {
                handed.append(try await JSONValue(parsing: node.read(path)))
            } else if !context.required.files.contains(path), try await node.status(of: path)?.kind != .directory {
                foreign.append(path)
            }
        }

        var symptoms: [Symptom] = []
        for path in foreign { symptoms.append(try await symptom(ofForeign: path, beside: handed)) }
        var processes: [[String]] = []
        for name in try await node.list("/proc").map(\.legible) where Int(name) != nil {
            do { processes.append(try await context.arguments(of: name)) } catch let failure as Failure
                where ["not-found", "system-error", "permission-denied"].contains(failure.code)
            {
                // It has just ended, or is hidden.
            }
        }
        return symptoms + handed.compactMap { symptom(of: $0, among: processes) }
    }

    private func symptom(ofForeign path: FilePath, beside handed: [JSONValue]) async throws -> Symptom {
        let text = try await node.text(at: node.resolve(path)) ?? ""
        let pod = try? JSONValue(parsing: Array(text.utf8))
        let rival = handed.first { $0.objectName == pod?.objectName || text.contains("\n  name: \($0.objectName)\n") }
        let isPlain = path.string.allSatisfy { $0.isLetter || $0.isNumber || "/._-~".contains($0) }
        let quoted = isPlain ? path.string : "'\(path.string.replacing("'", with: #"'\''"#))'"
        let removal = context.command("mv --backup=numbered \(quoted) /root/")
        guard let rival, rival != pod else {
            let failure = Failure(
                .permanent,
                code: "manifest-foreign",
                "kubelet reads \(path), which is not declared",
                hint: "unless it belongs there, run \(removal)"
            )
            return Symptom(.warning, of: path.string, failure)
        }
        let failure = Failure(
            .permanent,
            code: "manifest-shadowed",
            "\(path) has another version of \(rival.objectName), which kubelet may run instead of the declared one",
            hint: "run \(removal)"
        )
        return Symptom(.fault(after: .zero), of: path.string, failure)
    }

    private func symptom(of pod: JSONValue, among processes: [[String]]) -> Symptom? {
        let container = pod["spec"]?["containers"]?.array?.first
        let command = (container?["command"]?.array ?? []).compactMap(\.string)
        guard let program = command.first?.split(separator: "/").last else { return nil }
        let differences = processes.filter { $0.first?.split(separator: "/").last == program }.map {
            $0.firstDifference(from: command, allowsOthers: false)
        }
        guard !differences.contains(nil) else { return nil }
        let state = differences.compactMap(\.self).first.map { " with the declared \($0)" } ?? ""
        let failure = Failure(
            .transient,
            code: "static-pod-not-running",
            "\(pod.objectName) does not run" + state,
            hint: "see its log in /var/log/containers on the machine, and journalctl -u kubelet"
        )
        return Symptom(.fault(after: .seconds(75)), of: pod.objectName, failure)
    }
}
