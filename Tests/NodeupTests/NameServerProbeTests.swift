// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import NodeOS
import Peers
import Testing

/// The query, against a server of the test's own.
@Suite struct NameServerProbeTests {
    /// The flags of the reply; without the first bit it is only an echo.
    @Test(arguments: [
        (UInt16(0x8180), NameServerProbe.Answer.resolved), (0x8183, .resolved), (0x8185, .error), (0x0100, .silence),
    ])
    func onlyAReplyCounts(flags: UInt16, answer: NameServerProbe.Answer) async throws {
        let server = socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
        defer { close(server) }
        var place = sockaddr_in()
        (place.sin_family, place.sin_addr.s_addr) = (sa_family_t(AF_INET), UInt32(0x7F00_0001).bigEndian)
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let result = withUnsafeMutablePointer(to: &place) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(server, $0, size) + getsockname(server, $0, &size)
            }
        }
        try #require(result == 0)
        let port = UInt16(bigEndian: place.sin_port)
        async let found = NameServerProbe.best(of: ["no address", "127.0.0.1"], port: port)
        let question = try await BlockingThread.run { (_) throws(Failure) -> [UInt8] in
            var waiting = pollfd(fd: server, events: Int16(POLLIN), revents: 0)
            guard poll(&waiting, 1, 30_000) == 1 else { return [] }
            var (client, size) = (sockaddr(), socklen_t(MemoryLayout<sockaddr>.size))
            var bytes = [UInt8](repeating: 0, count: 64)
            let count = max(recvfrom(server, &bytes, 64, 0, &client, &size), 0)
            (bytes[2], bytes[3]) = (UInt8(flags >> 8), UInt8(flags & 0xFF))
            sendto(server, bytes, count, 0, &client, size)
            return Array(bytes.prefix(count).dropFirst(12))
        }
        #expect(question == [0, 0, 2, 0, 1])
        #expect(try await found == answer)
    }
}
