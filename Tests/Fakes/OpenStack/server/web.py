"""HTTP/1.1 with keep-alive, optional TLS and one write for each answer."""
import http.server
import json
import socketserver
import ssl
from dataclasses import dataclass, field
from email.message import Message
from urllib.parse import parse_qsl


@dataclass
class Request:
    verb: str
    target: str
    headers: Message
    data: bytes
    peer: str
    base: str
    body: object = None
    version: tuple = (2, 1)

    def __post_init__(self):
        self.path, _, query = self.target.partition('?')
        self.pairs = parse_qsl(query, keep_blank_values=True)
        self.query = dict(self.pairs)


@dataclass
class Answer:
    status: int
    data: bytes = b''
    headers: dict = field(default_factory=dict)


def json_answer(value, status=200, headers=None):
    return Answer(status, json.dumps(value).encode(), {'Content-Type': 'application/json'} | (headers or {}))


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def handle(self):
        try:
            super().handle()
        except (ConnectionError, ssl.SSLError):
            pass

    def read_body(self):
        if self.headers.get('Transfer-Encoding') != 'chunked':
            return self.rfile.read(int(self.headers.get('Content-Length') or 0))
        data = b''
        while size := int(self.rfile.readline().split(b';')[0], 16):
            data += self.rfile.read(size + 2)[:-2]
        self.rfile.readline()
        return data

    def serve(self):
        base = f"{self.server.scheme}://{self.headers['Host']}"
        answer = self.server.respond(Request(self.command, self.path, self.headers, self.read_body(), self.client_address[0], base))
        lines = [f'HTTP/1.1 {answer.status} {http.HTTPStatus(answer.status).phrase}']
        lines += [f'Content-Length: {len(answer.data)}'] * (answer.status != 204)
        lines += [f'{name}: {value}' for name, value in answer.headers.items()]
        self.wfile.write('\r\n'.join(lines).encode() + b'\r\n\r\n' + answer.data)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = serve


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 256

    def __init__(self, address, respond, tls=None):
        super().__init__(address, Handler)
        self.respond, self.scheme = respond, 'https' if tls else 'http'
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*tls)
            self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
