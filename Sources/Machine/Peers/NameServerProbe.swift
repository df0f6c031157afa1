// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import Processes

/// Asks name servers for those of the root zone, which every resolver has at hand and which gives nothing away.
package enum NameServerProbe {
    /// What servers make of the query, from worst to best.
    package enum Answer: Comparable, Sendable {
        case silence
        /// A server that knows only its site's own names answers with an error too.
        case error
        case resolved
    }

    /// The best answer of some servers within two seconds; pods have only IPv4, so no other address is asked.
    package static func best(of servers: [String], port: UInt16 = 53) async throws -> Answer {
        try await BlockingThread.run { (_) throws(Failure) in
            var polled: [pollfd] = []
            defer { for entry in polled { close(entry.fd) } }
            for server in servers {
                guard let descriptor = try open(to: server, port) else { continue }
                polled.append(pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0))
            }
            // An ID, the wish for recursion, and one question: the root, NS, IN.
            let query: [UInt8] = [
                .random(in: 0...255), .random(in: 0...255), 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1,
            ]
            var best = Answer.silence
            for _ in 0..<2 where best != .resolved && !polled.isEmpty {
                for entry in polled { _ = send(entry.fd, query, query.count, 0) }
                let end = ContinuousClock.now + .seconds(1)
                while best != .resolved, ContinuousClock.now < end {
                    _ = poll(&polled, nfds_t(polled.count), 100)
                    for entry in polled where entry.revents != 0 { best = max(best, answer(to: query, on: entry.fd)) }
                }
            }
            return best
        }
    }

    private static func answer(to query: [UInt8], on descriptor: Int32) -> Answer {
        var header = [UInt8](repeating: 0, count: 12)
        guard recv(descriptor, &header, 12, 0) == 12, header.starts(with: query.prefix(2)), header[2] & 0x80 != 0 else {
            return .silence
        }
        // NOERROR and NXDOMAIN.
        return [0, 3].contains(header[3] & 0x0F) ? .resolved : .error
    }

    /// A socket that hears only this server; `nil` if no route leads there.
    private static func open(to server: String, _ port: UInt16) throws(Failure) -> Int32? {
        var place = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        place.sin_port = port.bigEndian
        guard inet_pton(AF_INET, server, &place.sin_addr) == 1 else { return nil }
        let type = Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        let descriptor = socket(AF_INET, type, 0)
        guard descriptor >= 0 else { throw Failure.system(errno, "cannot open a socket for the name server", server) }
        let result = withUnsafePointer(to: &place) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        if result == 0 { return descriptor }
        close(descriptor)
        return nil
    }
}
