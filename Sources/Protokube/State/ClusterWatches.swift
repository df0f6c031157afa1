// SPDX-License-Identifier: Apache-2.0
import Eviction
import KubeAPI
import NodeAPI
import NodeBuilders
import Turns

/// All that protokube watches on its own API server.
struct ClusterWatches: Sendable {
    let nodes: WatchedObjects
    /// The requests for kubelets' serving certificates that have not been decided.
    let requests: WatchedObjects
    let dnsPods: WatchedObjects
    /// The LoadBalancers, the Endpoints, and the pods that take ports of their nodes; only a node balancer asks for them.
    let services: WatchedObjects
    let endpoints: WatchedObjects
    let hostPortPods: WatchedObjects
    let routes: RoutePublisher
    let policies: PolicyPublisher

    /// Among more Nodes than this some always change, and the turns keep to their cadence.
    private static let smallCluster = 100
    private static let conditions: FieldMask = ["type": .all, "status": .all]
    private static let annotations = FieldMask(
        members: Dictionary(
            uniqueKeysWithValues: ([NodeMarking.annotation, InstancesStep.idAnnotation, NodeAnnotation.reboot]
                + [DrainRecord.annotation, ListeningPorts.annotation, TurnCall.annotation, NodeAnnotation.renewalKey]
                + [NodeAnnotation.staleDNS, Enforcement.annotation] + TrialNode.annotations)
                .map { ($0, .all) }
        )
    )
    private static let nodeFields: FieldMask = [
        "metadata": ["creationTimestamp": .all, "labels": .all, "annotations": annotations],
        "spec": ["podCIDR": .all, "providerID": .all, "taints": .all, "unschedulable": .all],
        "status": [
            "addresses": .all, "conditions": TrialNode.conditions, "daemonEndpoints": .all,
            "nodeInfo": ["bootID": .all],
        ],
    ]

    init(client: @escaping @Sendable () async throws -> KubeClient) {
        nodes = WatchedObjects(Informer("/api/v1/nodes", fields: Self.nodeFields, client: client))
        requests = WatchedObjects(
            Informer(
                "\(ServingRequest.collection)?fieldSelector=spec.signerName=\(ServingRequest.signer)",
                fields: [
                    "metadata": ["labels": .all, "annotations": .all], "spec": .all,
                    "status": ["conditions": Self.conditions],
                ],
                keeps: { ServingRequest($0) != nil },
                client: client
            )
        )
        dnsPods = WatchedObjects(
            Informer(
                "/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns",
                fields: .all,
                client: client
            )
        )
        services = WatchedObjects(
            Informer(
                "/api/v1/services",
                fields: BalancedService.fields,
                keeps: { BalancedService(object: $0).matters },
                client: client
            )
        )
        // Kubernetes 1.20 has no stable EndpointSlices.
        endpoints = WatchedObjects(
            Informer(
                "/api/v1/endpoints",
                fields: ["metadata": ["namespace": .all], "subsets": ["addresses": ["nodeName": .all]]],
                client: client
            )
        )
        hostPortPods = WatchedObjects(
            Informer(
                "/api/v1/pods?fieldSelector=status.phase!%3DSucceeded,status.phase!%3DFailed",
                fields: ["metadata": ["namespace": .all], "spec": ["nodeName": .all, "containers": ["ports": .all]]],
                keeps: { !NodeBalancerStep.hostPorts(of: $0).isEmpty },
                client: client
            )
        )
        routes = RoutePublisher(nodes: nodes, client: client)
        policies = PolicyPublisher(nodes: nodes.informer, client: client)
    }

    private func nodesChanged(waking pipeline: WakeSignal) {
        routes.wake()
        if nodes.informer.last?.objects.count ?? 0 <= Self.smallCluster { pipeline.wake(TurnStep.name) }
    }

    /// Runs until the task is cancelled, and wakes whoever waits for a change.
    func run(on clock: any Clock<Duration>, waking pipeline: WakeSignal) async {
        await withDiscardingTaskGroup { group in
            group.addTask { await nodes.run(on: clock) { nodesChanged(waking: pipeline) } }
            group.addTask { await requests.run(on: clock) { pipeline.wake(ServingCertificatesStep.name) } }
            group.addTask { await dnsPods.run(on: clock) }
            group.addTask { await services.run(on: clock) { pipeline.wake(NodeBalancerStep.name) } }
            group.addTask { await endpoints.run(on: clock) { pipeline.wake(NodeBalancerStep.name) } }
            group.addTask { await hostPortPods.run(on: clock) }
            group.addTask { await routes.run(on: clock) }
            group.addTask { await policies.run(on: clock) }
        }
    }
}
