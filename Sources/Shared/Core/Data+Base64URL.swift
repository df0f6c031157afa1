// SPDX-License-Identifier: Apache-2.0
package import FoundationEssentials

/// Base64 for URLs, without padding, as JSON Web Tokens have it (RFC 7515, section 2).
extension Data {
    package var base64URL: String { base64EncodedString(options: [.base64URLAlphabet, .omitPaddingCharacter]) }

    /// The library only encodes that alphabet.
    package init?(base64URL text: some StringProtocol) {
        let padding = String(repeating: "=", count: (4 - text.count % 4) % 4)
        self.init(base64Encoded: String(text).replacing("-", with: "+").replacing("_", with: "/") + padding)
    }
}
