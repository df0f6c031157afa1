// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import Clouds
import Core
import FoundationEssentials

extension AWSCloud: MachineConsole {
    /// The last 64 KiB of a machine's serial console.
    package func console(of machine: String, of clusterName: String) async throws -> [UInt8] {
        let client = try await client(clusterName)
        let latest: JSONValue = ["InstanceId": .string(machine), "Latest": true]
        do {
            return Self.output(in: try await client.call(.ec2, "GetConsoleOutput", latest))
        } catch let failure as Failure where failure.code == "aws-refused" {
            // Only machines on Nitro have the latest output; the others have that of their last boot.
            return Self.output(in: try await client.call(.ec2, "GetConsoleOutput", ["InstanceId": .string(machine)]))
        }
    }

    private static func output(in answer: AWSAnswer) -> [UInt8] {
        [UInt8](Data(base64Encoded: answer["output"].filter { !$0.isWhitespace }) ?? Data())
    }
}
