// SPDX-License-Identifier: Apache-2.0
/// The shell script that replaces nodeup, and puts the former one back without the help of either.
package enum NodeupUpgradeScript {
    package static let text = String(decoding: PackageResources.upgrade_nodeup_sh, as: UTF8.self)
}
