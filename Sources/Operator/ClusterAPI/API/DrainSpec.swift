// SPDX-License-Identifier: Apache-2.0
package import NodeAPI

/// How long drains wait for load balancers, instead of what their kinds need.
package struct DrainSpec: Sendable, Equatable {
    /// A reboot gives its drain a quarter of an hour.
    private static let limit = 600

    var connectionDelay: String?
    var deregistrationDelay: String?
    var registrationDelay: String?

    package init() {}

    /// `nil` if no field is set.
    package var settings: DrainSettings? {
        let settings = DrainSettings(
            deregistration: deregistrationDelay.flatMap(CloudSettings.seconds),
            connections: connectionDelay.flatMap(CloudSettings.seconds),
            registration: registrationDelay.flatMap(CloudSettings.seconds)
        )
        return settings == DrainSettings() ? nil : settings
    }

    var problems: [SpecProblem] {
        let fields: KeyValuePairs = [
            "connectionDelay": connectionDelay, "deregistrationDelay": deregistrationDelay,
            "registrationDelay": registrationDelay,
        ]
        return fields.compactMap { name, text in
            guard let text, !(0...Self.limit).contains(CloudSettings.seconds(in: text) ?? -1) else { return nil }
            return SpecProblem(
                SpecPath("spec", "drain", name),
                mustBe: "a time with its unit, in whole seconds, and at most ten minutes",
                remedy: "use a time such as 90s or 3m"
            )
        }
    }
}

extension DrainSpec: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("connectionDelay", &connectionDelay)
        fields.field("deregistrationDelay", &deregistrationDelay)
        fields.field("registrationDelay", &registrationDelay)
    }
}

extension ResolvedCluster {
    package var drainPolicy: DrainPolicy {
        DrainPolicy(settings: cluster.spec.drain?.settings, kinds: rules.balancerKinds)
    }
}
