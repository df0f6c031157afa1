// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

/// A kind of event by which AWS announces that it takes a machine away; the raw value ends the name of its rule.
enum TerminationEvent: String, CaseIterable {
    case lifecycle = "ASGLifecycle"
    case stateChange = "InstanceStateChange"
    case spotInterruption = "SpotInterruption"
    case scheduledChange = "InstanceScheduledChange"
    case rebalance = "RebalanceRecommendation"

    func isWanted(by handler: CloudSettings) -> Bool {
        switch self {
        case .lifecycle, .stateChange: true
        case .spotInterruption: handler.flag("enableSpotInterruptionDraining") ?? true
        case .scheduledChange: handler.flag("enableScheduledEventDraining") ?? true
        case .rebalance: ["enableRebalanceDraining", "enableRebalanceMonitoring"].contains { handler.flag($0) == true }
        }
    }

    /// Events carry no tags, so this matches those of the whole account in the region.
    var pattern: JSONValue {
        switch self {
        case .lifecycle: ["source": ["aws.autoscaling"], "detail-type": ["EC2 Instance-terminate Lifecycle Action"]]
        case .stateChange:
            [
                "source": ["aws.ec2"], "detail-type": ["EC2 Instance State-change Notification"],
                "detail": ["state": ["running", "shutting-down", "stopping"]],
            ]
        case .spotInterruption: ["source": ["aws.ec2"], "detail-type": ["EC2 Spot Instance Interruption Warning"]]
        case .scheduledChange:
            [
                "source": ["aws.health"], "detail-type": ["AWS Health Event"],
                "detail": ["service": ["EC2"], "eventTypeCategory": ["scheduledChange"]],
            ]
        case .rebalance: ["source": ["aws.ec2"], "detail-type": ["EC2 Instance Rebalance Recommendation"]]
        }
    }
}
