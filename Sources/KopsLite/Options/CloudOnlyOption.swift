// SPDX-License-Identifier: Apache-2.0
import ArgumentParser

/// The way past the rule for deleting machines, for the commands that do so in an update.
struct CloudOnlyOption: ParsableArguments {
    @Flag(help: "Delete machines without a drain, even if the API does not answer; etcd members still leave first.")
    var cloudonly = false
}
