// SPDX-License-Identifier: Apache-2.0

/// A cloud that can delete single machines.
package protocol MachineDeleting: Cloud {
    /// Deletes a machine but not its volumes.
    func deleteMachine(_ machine: String, of clusterName: String) async throws
}

/// Operations on single machines, which some clouds support.
package protocol MachineControl: MachineDeleting {
    /// Shuts a machine down and waits until it has stopped; a stopped machine is left alone.
    func stop(machine: String, of clusterName: String) async throws
    /// Starts an existing machine; a running one is left alone.
    func start(machine: String, of clusterName: String) async throws
    /// Runs a program in a machine, without a shell.
    func execute(_ arguments: [String], in machine: String, of clusterName: String) async throws -> Execution
    func console(of machine: String, of clusterName: String) async throws -> [UInt8]
}

/// The result of a program in a machine.
package struct Execution: Sendable, Equatable {
    /// The exit status; 128 plus the signal's number if a signal ended it.
    package var status: Int
    package var standardOutput: [UInt8]
    package var standardError: [UInt8]

    package init(status: Int, standardOutput: [UInt8] = [], standardError: [UInt8] = []) {
        self.status = status
        self.standardOutput = standardOutput
        self.standardError = standardError
    }
}
