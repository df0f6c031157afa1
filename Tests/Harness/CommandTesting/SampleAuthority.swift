// SPDX-License-Identifier: Apache-2.0
import Foundation
import PKI

extension SampleSpecs {
    /// A company's certificate authority, in PEM.
    static let authority = authority(madeAt: Date(timeIntervalSince1970: 1_690_000_000))

    static func authority(madeAt date: Date) -> String {
        (try? KeysetGenerator.certificateAuthority(name: "corp", commonName: "Corp Root", now: date).bundle) ?? ""
    }
}
