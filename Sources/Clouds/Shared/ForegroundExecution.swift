// SPDX-License-Identifier: Apache-2.0
/// A cloud whose machines are reached through a program on this computer, which can then share our input and output.
package protocol ForegroundExecution {
    /// The program and its arguments that run a command on a machine; `nil` if there is no such program.
    func commandLine(running arguments: [String], in machine: String, of clusterName: String) async throws -> [String]?
}
