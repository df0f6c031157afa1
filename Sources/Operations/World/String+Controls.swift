// SPDX-License-Identifier: Apache-2.0

extension String {
    /// The text with a replacement character for every control character but tabs and line feeds.
    ///
    /// Machines and whoever can write to the store choose much of what an operator's terminal shows.
    package var withoutControls: String {
        let scalars = unicodeScalars.map { scalar -> Unicode.Scalar in
            switch scalar {
            case "\t", "\n": scalar
            case ..<" ", "\u{7F}"..."\u{9F}": "\u{FFFD}"
            default: scalar
            }
        }
        return String(String.UnicodeScalarView(scalars))
    }
}
