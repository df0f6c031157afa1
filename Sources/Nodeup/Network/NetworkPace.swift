// SPDX-License-Identifier: Apache-2.0

/// How long `nodeup network` pauses between two looks at the nodes.
struct NetworkPace {
    private var last: PodRoutes?
    /// The looks since the start, or since the routes changed.
    private var looks = 0

    /// The pause after a look that has set up these routes, or has failed if they are `nil`.
    mutating func pause(after routes: PodRoutes?) -> Duration {
        looks += 1
        if let routes, routes != last { (last, looks) = (routes, 0) }
        // The node is not ready until a look succeeds.
        guard let peers = last?.others.count else { return looks < 240 ? .milliseconds(500) : .seconds(5) }
        // Machines tend to join together, and a new one's pods reach no DNS until the others have a route back.
        if peers < 10, looks < 60 { return .seconds(1) }
        // Every node lists all nodes, so a larger cluster does that less often.
        return .seconds(routes == nil ? 5 : min(5 + peers / 2, 60))
    }
}
