"""Nodes without machines on a real API server: their objects, their kubelets' reports and their agents' watches."""
import base64
import http.client
import json
import selectors
import socket
import ssl
import threading
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

ROUTES = '/api/v1/namespaces/kopslite-routes/configmaps?labelSelector=kopslite.io/routes'
DOORBELL = '/api/v1/namespaces/kube-system/configmaps?fieldSelector=metadata.name%3Dkopslite-generation'
# kubelet's nodeStatusReportFrequency, in seconds.
REPORT_INTERVAL = 300


class Server:
    """The API server, as its administrator reaches it."""

    def __init__(self, folder: Path) -> None:
        config = json.loads((folder / 'kubeconfig.json').read_text())
        cluster, user = config['clusters'][0]['cluster'], config['users'][0]['user']
        (folder / 'admin.pem').write_bytes(b''.join(base64.b64decode(user[f'client-{part}-data']) for part in ('certificate', 'key')))
        self.context = ssl.create_default_context(cadata=base64.b64decode(cluster['certificate-authority-data']).decode())
        self.context.load_cert_chain(folder / 'admin.pem')
        url = urlsplit(cluster['server'])
        self.host, self.port = url.hostname or '', url.port or 443
        self.connections = threading.local()

    def call(self, method: str, path: str, body: object = None) -> bytes:
        """Raises OSError unless it succeeds."""
        # The server closes connections that are idle.
        if time.monotonic() - getattr(self.connections, 'used', 0) > 30:
            self.connections.__dict__.pop('own', None)
        self.connections.used = time.monotonic()
        if not hasattr(self.connections, 'own'):
            self.connections.own = http.client.HTTPSConnection(self.host, self.port, context=self.context, timeout=60)
        connection: http.client.HTTPSConnection = self.connections.own
        kind = 'application/strategic-merge-patch+json' if method == 'PATCH' else 'application/json'
        try:
            connection.request(method, path, None if body is None else json.dumps(body), {'Content-Type': kind})
            response = connection.getresponse()
            answer = response.read()
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            raise OSError(f'{method} {path}: {error}') from error
        if response.status >= 300:
            raise OSError(f'{method} {path}: {response.status} {answer[:300]!r}')
        return answer

    def get(self, path: str) -> Any:
        return json.loads(self.call('GET', path))


class Nodes:
    """Copies of a real worker's Node, with the twenty images that a working machine reports."""

    def __init__(self, server: Server) -> None:
        self.server, self.count = server, 0
        self.model = server.get('/api/v1/nodes/nodes-1')
        self.is_reporting = True
        threading.Thread(target=self.report, daemon=True).start()

    @staticmethod
    def pods(number: int) -> IPv4Address:
        """The first address of a Node's pods, beyond those that real machines have."""
        return IPv4Address('100.96.32.0') + 256 * number

    def add(self, count: int) -> None:
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(self.create, range(self.count, self.count + count)))
        self.count += count

    def create(self, number: int) -> None:
        name = f'simulated{number}'
        images = [{'names': [f'registry.example.com/team/app{n}@sha256:{n:064x}', f'registry.example.com/team/app{n}:1.0'], 'sizeBytes': 10**8}
                  for n in range(20)]
        addresses = [{'type': 'InternalIP', 'address': str(IPv4Address('10.77.64.0') + number)}, {'type': 'Hostname', 'address': name}]
        # No DaemonSet wants a node of this system, and the taint keeps other pods away.
        labels = {**self.model['metadata']['labels'], 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'none', 'beta.kubernetes.io/os': 'none'}
        self.server.call('POST', '/api/v1/nodes', {
            'metadata': {'name': name, 'labels': labels},
            'spec': {'podCIDR': f'{self.pods(number)}/24', 'taints': [{'key': 'simulated', 'effect': 'NoSchedule'}]},
            'status': {**self.model['status'], 'addresses': addresses, 'images': images}})

    def report(self) -> None:
        number, due = 0, time.monotonic()
        while True:
            due = max(due + min(REPORT_INTERVAL / max(self.count, 1), 3), time.monotonic() - 1)
            time.sleep(max(0, due - time.monotonic()))
            if self.count and self.is_reporting:
                number = (number + 1) % self.count
                now = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())
                conditions = [{'type': each['type'], 'lastHeartbeatTime': now} for each in self.model['status']['conditions']]
                try:
                    self.server.call('PATCH', f'/api/v1/nodes/simulated{number}/status', {'status': {'conditions': conditions}})
                except OSError as error:
                    print(f'a report has failed: {error}')


class Watches:
    """Watches of the published routes and of the newest generation, each on a connection of its own, which count what they receive."""

    def __init__(self, server: Server, count: int) -> None:
        self.received, self.is_open = 0, True
        self.selector = selectors.DefaultSelector()
        requests = []
        for path in (ROUTES, DOORBELL):
            version = server.get(path)['metadata']['resourceVersion']
            requests.append(f'GET {path}&watch=1&allowWatchBookmarks=true&resourceVersion={version} HTTP/1.1\r\nHost: api\r\n\r\n')
        for request in requests * count:
            stream = server.context.wrap_socket(socket.create_connection((server.host, server.port)), server_hostname=server.host)
            stream.sendall(request.encode())
            if not (answer := stream.recv(4096)).startswith(b'HTTP/1.1 200'):
                raise OSError(f'a watch was refused: {answer!r}')
            # The bytes are only counted, so they need not be decrypted.
            self.selector.register(socket.socket(fileno=stream.detach()), selectors.EVENT_READ)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def sockets(self, keys: Iterable[selectors.SelectorKey]) -> list[socket.socket]:
        return [key.fileobj for key in keys if isinstance(key.fileobj, socket.socket)]

    def read(self) -> None:
        while self.is_open:
            for stream in self.sockets(key for key, _ in self.selector.select(0.5)):
                self.received += len(part := stream.recv(1 << 16))
                if not part:
                    self.selector.unregister(stream)

    def close(self) -> None:
        self.is_open = False
        self.reader.join()
        for stream in self.sockets(self.selector.get_map().values()):
            stream.close()
