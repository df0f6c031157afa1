// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import ClusterAPI
import ClusterState
import Core
import StateStore

/// Puts the agents that came with the CLI into the store.
extension ClusterUpdate {
    private var agents: StoredAgents { StoredAgents(store: store, layout: layout) }

    func agentChanges(for lock: AssetLock) async throws -> [PlanEntry] {
        var changes: [PlanEntry] = []
        for entry in lock.assets where entry.asset.isInStore {
            if try await !agents.contains(entry.asset) { changes.append(entry.upload) }
        }
        return changes
    }

    func uploadAgents(of plan: UpdatePlan, progress: (String) -> Void) async throws {
        for entry in plan.lock.assets where plan.changes.contains(entry.upload) {
            try await agents.write(entry.installed(in: world), of: entry.asset)
            progress(entry.upload.description)
        }
    }
}

extension AssetLock.Entry {
    fileprivate var upload: PlanEntry { PlanEntry(.create, "agent", name) }
}
