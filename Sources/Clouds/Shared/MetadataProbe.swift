// SPDX-License-Identifier: Apache-2.0

/// The requests with which `validate --deep` finds out whether a cloud's metadata service gives a pod anything.
package struct MetadataProbe: Sendable {
    /// Each is an HTTP request without its last, empty line.
    package let requests: [String]
    /// The answers that give nothing away; no answer is always right.
    package let harmlessStatuses: Set<Int>
    package let remedy: String

    package init(requests: [String], harmlessStatuses: Set<Int>, remedy: String) {
        (self.requests, self.harmlessStatuses, self.remedy) = (requests, harmlessStatuses, remedy)
    }

    /// Where machines drop what their pods send to the service, any answer is wrong.
    package static let filtered = MetadataProbe(
        requests: ["GET / HTTP/1.0"],
        harmlessStatuses: [],
        remedy: "the machine's filter is missing or the pod network bypasses it; run systemctl restart"
            + " nodeup-metadata.service on the machine"
    )
}
