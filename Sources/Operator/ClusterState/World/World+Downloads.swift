// SPDX-License-Identifier: Apache-2.0
import Assets
package import HTTP

extension World {
    /// The client for digests, channels, manifests and charts, which repeats what has failed.
    package var downloads: any HTTPClient { PatientClient(http, on: clock) }
}
