"""HTTP/1.1 with keep-alive and one write for each answer."""
import http.server
import json
import socketserver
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

    def __post_init__(self):
        self.path, _, query = self.target.partition('?')
        self.query = dict(parse_qsl(query, keep_blank_values=True))


@dataclass
class Answer:
    status: int
    data: bytes = b''
    headers: dict = field(default_factory=dict)


def json_answer(value, status=200):
    return Answer(status, json.dumps(value).encode(), {'Content-Type': 'application/json; charset=UTF-8'})


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def handle(self):
        try:
            super().handle()
        except ConnectionError:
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
        answer = self.server.respond(Request(self.command, self.path, self.headers, self.read_body(), self.client_address[0]))
        lines = [f'HTTP/1.1 {answer.status} {http.HTTPStatus(answer.status).phrase}', f'Content-Length: {len(answer.data)}']
        lines += [f'{name}: {value}' for name, value in answer.headers.items()]
        self.wfile.write('\r\n'.join(lines).encode() + b'\r\n\r\n' + answer.data)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = serve


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 256

    def __init__(self, address, respond):
        super().__init__(address, Handler)
        self.respond = respond
