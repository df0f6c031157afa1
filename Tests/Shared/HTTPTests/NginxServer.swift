// SPDX-License-Identifier: Apache-2.0
import HTTP
import SystemPackage
import TestSupport
import Testing

/// A real nginx, and a proxy in front of it that cuts connections short.
struct NginxServer {
    /// A request according to nginx.
    struct Request: Equatable {
        let path: String
        /// The requested range, such as `bytes=5-`; `-` for none.
        let range: String
        let status: Int
        /// The number of bytes sent from the body.
        let sent: Int
    }

    let url: String
    /// The same server through the proxy.
    let cutURL: String
    let directory: FilePath

    /// Runs nginx during the body; the proxy closes each connection after `cut` bytes.
    static func run(cut: Int = 100_000, _ body: @Sendable (NginxServer) async throws -> Void) async throws {
        try await withTemporaryDirectory { directory in
            let nginx = TestPaths.tools.appending("nginx").string
            try await ServerProcess.run(["python3", "-c", script, directory.string, "\(cut)", nginx]) { server in
                let urls = server.announcement.split(separator: " ").map { "http://127.0.0.1:\($0)" }
                try #require(urls.count == 2)
                try await body(NginxServer(url: urls[0], cutURL: urls[1], directory: directory))
            }
        }
    }

    /// The requests so far, in order of completion.
    func requests() async throws -> [Request] {
        // nginx has a single worker, so once it responds, all earlier requests are logged.
        _ = try await CurlClient().send(HTTPRequest(url: url + "/now"))
        let text = String(decoding: try directory.appending("access.log").bytes(), as: UTF8.self)
        return try text.split(separator: "\n").filter { !$0.hasPrefix("/now") }.map { line in
            let words = line.split(separator: " ").map(String.init)
            try #require(words.count == 4)
            return Request(path: words[0], range: words[1], status: Int(words[2]) ?? 0, sent: Int(words[3]) ?? 0)
        }
    }

    private static let script = #"""
        import os, socket, subprocess, sys, threading
        prefix, cut = sys.argv[1], int(sys.argv[2])

        def listener():
            one = socket.socket()
            one.bind(('127.0.0.1', 0))
            one.listen(64)
            return one, one.getsockname()[1]

        nginx, port = listener()
        proxy, proxy_port = listener()
        with open(prefix + '/nginx.conf', 'w') as file:
            file.write('''
                daemon off;
                user root;
                worker_processes 1;
                pid nginx.pid;
                error_log stderr crit;
                events { worker_connections 64; }
                http {
                    log_format short '$uri $http_range $status $body_bytes_sent';
                    access_log access.log short;
                    client_body_temp_path body;
                    proxy_temp_path body;
                    fastcgi_temp_path body;
                    uwsgi_temp_path body;
                    scgi_temp_path body;
                    server {
                        listen 127.0.0.1:%d;
                        location /now { return 204; }
                        location /files/ { alias ./; }
                        location /slow/ { alias ./; limit_rate 1k; }
                        location /whole/ { alias ./; max_ranges 0; }
                        location /stale/ { alias ./; rewrite ^/stale/(.*)$ /files/old-$1 last; }
                        location /forbidden/ { return 403; }
                        location /later/ { add_header Retry-After 7 always; return 503; }
                        location /reset/ { return 444; }
                        location /moved/ { rewrite ^/moved/(.*)$ /files/$1 redirect; }
                    }
                }''' % port)

        def pump(client):
            server = socket.create_connection(('127.0.0.1', port))
            def ask():
                while data := client.recv(65536): server.sendall(data)
            threading.Thread(target=ask, daemon=True).start()
            left = cut
            while left and (data := server.recv(min(65536, left))):
                client.sendall(data)
                left -= len(data)
            client.shutdown(socket.SHUT_WR)
            server.close()

        def serve():
            while True: threading.Thread(target=pump, args=proxy.accept()[:1], daemon=True).start()

        # nginx inherits the listening socket, so clients can connect before it is running.
        os.set_inheritable(nginx.fileno(), True)
        environment = dict(os.environ, NGINX='%d;' % nginx.fileno())
        child = subprocess.Popen([sys.argv[3], '-p', prefix + '/', '-c', prefix + '/nginx.conf'], env=environment,
                                 close_fds=False, stdout=subprocess.DEVNULL)
        nginx.close()
        threading.Thread(target=serve, daemon=True).start()
        print(port, proxy_port, flush=True)
        sys.stdin.read()
        child.terminate()
        child.wait()
        os._exit(0)
        """#
}
