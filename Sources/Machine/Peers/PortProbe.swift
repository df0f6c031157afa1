// SPDX-License-Identifier: Apache-2.0
import Core
import Glibc
import Processes
package import Turns

/// Opens new TCP connections, which a firewall may refuse while it lets established ones pass.
package enum PortProbe {
    private static let timeout = Duration.seconds(3)

    /// Those of some endpoints that take a connection; they are all tried at once.
    package static func open(among endpoints: [TrialNode.Endpoint]) async throws -> Set<TrialNode.Endpoint> {
        try await BlockingThread.run { (_) throws(Failure) in
            var pending: [Int32: TrialNode.Endpoint] = [:]
            for endpoint in endpoints {
                if let descriptor = begin(endpoint) { pending[descriptor] = endpoint }
            }
            let descriptors = Array(pending.keys)
            defer { for descriptor in descriptors { close(descriptor) } }
            var open: Set<TrialNode.Endpoint> = []
            let end = ContinuousClock.now + timeout
            while !pending.isEmpty, ContinuousClock.now < end {
                var polled = pending.keys.map { pollfd(fd: $0, events: Int16(POLLOUT), revents: 0) }
                _ = poll(&polled, nfds_t(polled.count), 100)
                for entry in polled where entry.revents != 0 {
                    guard let endpoint = pending.removeValue(forKey: entry.fd) else { continue }
                    if entry.revents & Int16(POLLERR | POLLHUP) == 0 { open.insert(endpoint) }
                }
            }
            return open
        }
    }

    private static func begin(_ endpoint: TrialNode.Endpoint) -> Int32? {
        var place = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        guard let port = UInt16(exactly: endpoint.port), inet_pton(AF_INET, endpoint.address, &place.sin_addr) == 1
        else { return nil }
        place.sin_port = port.bigEndian
        let type = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        let descriptor = socket(AF_INET, type, 0)
        guard descriptor >= 0 else { return nil }
        let result = withUnsafePointer(to: &place) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        if result == 0 || errno == EINPROGRESS { return descriptor }
        close(descriptor)
        return nil
    }
}
