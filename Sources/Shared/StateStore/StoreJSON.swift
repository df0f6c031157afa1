// SPDX-License-Identifier: Apache-2.0
import Core
import FoundationEssentials

/// Encodes JSON for the store and for machines' local files: keys are sorted, so equal values give equal bytes.
package func encodeForStore(_ value: some Encodable) throws -> [UInt8] {
    try [UInt8](JSONEncoder.sorted(pretty: true).encode(value)) + [0x0A]
}
