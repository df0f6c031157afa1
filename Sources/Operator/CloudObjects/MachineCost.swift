// SPDX-License-Identifier: Apache-2.0

/// What a change costs the machines that are running, from least to most.
package enum MachineCost: Sendable, Comparable {
    /// They are not disturbed.
    case nothing
    /// A service reads its configuration again.
    case reload
    /// A service or a machine restarts.
    case restart
    /// Pods have to leave a machine.
    case drain
    /// A new machine takes the place of an old one.
    case replace
}
