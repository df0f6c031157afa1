// SPDX-License-Identifier: Apache-2.0
import NodeAPI

/// How clients find the API server.
package struct APIAccess: Sendable, Equatable {
    /// At the addresses of the control plane's machines.
    package var dns: EmptyObject?
    /// Through a load balancer of AWS.
    package var loadBalancer: LoadBalancerSpec?

    /// Creates access through a load balancer, or else directly.
    package init(loadBalancer: LoadBalancerSpec?) {
        self.loadBalancer = loadBalancer
        dns = loadBalancer == nil ? EmptyObject() : nil
    }

    package init() { self.init(loadBalancer: nil) }
}

extension APIAccess: SpecObject {
    package mutating func walk(_ fields: inout FieldWalker) {
        fields.field("dns", &dns)
        fields.field("loadBalancer", &loadBalancer)
    }
}
