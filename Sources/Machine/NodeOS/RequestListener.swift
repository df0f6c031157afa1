// SPDX-License-Identifier: Apache-2.0
package import Core
import Glibc
import Processes

/// Answers short HTTP requests on a TCP port, one after another.
package struct RequestListener: Sendable {
    /// How long a client may take to send its request, in milliseconds.
    private static let requestTimeout: Int32 = 1000
    /// How soon a cancellation is noticed, in milliseconds.
    private static let pollInterval: Int32 = 250

    private let descriptor: Int32
    /// The port, which the kernel has chosen if 0 was asked for.
    package let port: UInt16

    /// Listens on an IPv4 address, which the machine need not have yet, until ``run(_:)`` ends.
    package init(address: String, port: UInt16) throws(Failure) {
        var place = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        place.sin_port = port.bigEndian
        let what = "\(address):\(port)"
        guard inet_pton(AF_INET, address, &place.sin_addr) == 1 else { throw .system(EINVAL, "cannot listen on", what) }
        let type = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        let descriptor = socket(AF_INET, type, 0)
        guard descriptor >= 0 else { throw .system(errno, "cannot listen on", what) }
        var isOn: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, 4)
        setsockopt(descriptor, Int32(IPPROTO_IP), IP_FREEBIND, &isOn, 4)
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isListening = withUnsafeMutablePointer(to: &place) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, size) == 0 && listen(descriptor, 16) == 0
                    && getsockname(descriptor, $0, &size) == 0
            }
        }
        guard isListening else {
            let number = errno
            close(descriptor)
            throw .system(number, "cannot listen on", what)
        }
        self.descriptor = descriptor
        self.port = UInt16(bigEndian: place.sin_port)
    }

    /// Runs until the task is cancelled; `answer` gets the path of a GET, and returns the body, or `nil` for 404.
    package func run(_ answer: (String) async -> [UInt8]?) async throws(Failure) {
        defer { close(descriptor) }
        while let (connection, line) = try await BlockingThread.run({ (state) throws(Failure) in next(until: state) }) {
            defer { close(connection) }
            let words = line.split(separator: " ")
            let body = words.count > 2 && words[0] == "GET" ? await answer(String(words[1])) : nil
            let status = body == nil ? "404 Not Found" : "200 OK"
            let head = "HTTP/1.1 \(status)\r\nContent-Length: \(body?.count ?? 0)\r\nConnection: close\r\n\r\n"
            let bytes = Array(head.utf8) + (body ?? [])
            // It fits into the socket's buffer, and a client that has left asks again.
            _ = send(connection, bytes, bytes.count, Int32(MSG_NOSIGNAL | MSG_DONTWAIT))
        }
    }

    private func next(until cancellation: BlockingThread.Cancellation) -> (Int32, String)? {
        while !cancellation.isCancelled {
            guard Self.isReadable(descriptor, within: Self.pollInterval) else { continue }
            let connection = accept(descriptor, nil, nil)
            guard connection >= 0 else { continue }
            _ = fcntl(connection, F_SETFD, FD_CLOEXEC)
            var buffer = [UInt8](repeating: 0, count: 1024)
            let isSent = Self.isReadable(connection, within: Self.requestTimeout)
            let count = isSent ? recv(connection, &buffer, buffer.count, 0) : 0
            return (connection, String(decoding: buffer.prefix(max(count, 0)), as: UTF8.self))
        }
        return nil
    }

    private static func isReadable(_ descriptor: Int32, within milliseconds: Int32) -> Bool {
        var wanted = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        return poll(&wanted, 1, milliseconds) > 0
    }
}
