// SPDX-License-Identifier: Apache-2.0
package import Core
import Glibc

extension Trace {
    /// The trace that an agent's command line or environment asks for, on standard error.
    package static func ofAgent(_ verbosity: Verbosity) -> Trace? {
        Trace(level: verbosity.level(or: getenv(variable).map { String(cString: $0) })) { Console.error($0) }
    }
}
