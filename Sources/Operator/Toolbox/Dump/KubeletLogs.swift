// SPDX-License-Identifier: Apache-2.0
import ClusterState
import NodeBuilders
import SystemPackage

/// Gathers the logs of the agents and of kubelet through the API server, from each machine whose kubelet answers.
struct KubeletLogs: Sendable {
    let api: any KubernetesAPI

    func files(of machines: [String]) async -> DumpFiles {
        await DumpFiles.gathered(from: machines) { machine in
            var files = DumpFiles()
            await files.gather("the logs that the kubelet of \(machine) serves") { files in
                for log in ServedLog.allCases {
                    let path =
                        "/api/v1/nodes/\(machine)/proxy/logs\(ServedLog.directory.string.trimmingPrefix("/var/log"))/\(log.fileName)"
                    files.contents["machines/\(machine)/\(log.fileName)"] = try await Array(api.text(at: path).utf8)
                }
            }
            return files
        }
    }
}
