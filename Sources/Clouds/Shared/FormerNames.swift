// SPDX-License-Identifier: Apache-2.0

extension DesiredMachine {
    /// The parts of ``launchDigest``.
    @available(*, deprecated, renamed: "launchDigest.parts")
    public var template: [String: String] {
        get { launchDigest.parts }
        set { launchDigest.parts = newValue }
    }
}

extension CloudInventory.Machine {
    /// The parts of ``launchDigest``.
    @available(*, deprecated, renamed: "launchDigest.parts")
    public var template: [String: String] {
        get { launchDigest.parts }
        set { launchDigest.parts = newValue }
    }
}
