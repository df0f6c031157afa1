"""A bucket in memory that answers after a delay, with as much of S3's protocol as a state store uses.

moto takes milliseconds for a read and goes through all objects for a listing, which would hide the time of its client.
"""
import asyncio
import bisect
import hashlib
import threading
import time
from urllib.parse import parse_qsl, quote, unquote

PAGE = 1000


class Bucket:
    def __init__(self) -> None:
        self.objects: dict[str, bytes] = {}
        self.names: list[str] = []
        self.delay = 0.0
        # When each request has arrived, and when it was answered.
        self.requests: list[tuple[float, float]] = []
        loop = asyncio.new_event_loop()
        server = loop.run_until_complete(asyncio.start_server(self.serve, '127.0.0.1', 0, backlog=1024))
        self.endpoint = f'http://127.0.0.1:{server.sockets[0].getsockname()[1]}'
        threading.Thread(target=loop.run_forever, daemon=True).start()

    def round_trips(self) -> int:
        """The most requests of which each has begun after the answer to the one before."""
        count, free = 0, 0.0
        for began, ended in sorted(self.requests, key=lambda request: request[1]):
            if began >= free:
                count, free = count + 1, ended
        return count

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while True:
                first, *lines = (await reader.readuntil(b'\r\n\r\n')).decode().strip().split('\r\n')
                began = time.monotonic()
                headers = {name.lower(): value.strip() for name, _, value in (line.partition(':') for line in lines)}
                method, target, _ = first.split()
                sent = await reader.readexactly(int(headers.get('content-length', 0)))
                await asyncio.sleep(self.delay)
                path, _, query = target.partition('?')
                name = unquote(path[1:].partition('/')[2])
                status, body = self.answer(method, name, headers, sent) if name else (200, self.listing(dict(parse_qsl(query))))
                self.requests.append((began, time.monotonic()))
                writer.write(f'HTTP/1.1 {status} \r\nContent-Length: {len(body)}\r\nETag: {self.tag(name)}\r\n'
                             'x-amz-request-id: 1\r\n\r\n'.encode() + body * (method != 'HEAD'))
        except (asyncio.IncompleteReadError, ConnectionError):
            writer.close()

    def tag(self, name: str) -> str:
        return f'"{hashlib.md5(self.objects.get(name, b"")).hexdigest()}"'

    def answer(self, method: str, name: str, headers: dict[str, str], sent: bytes) -> tuple[int, bytes]:
        exists = name in self.objects
        if not exists and (method == 'GET' or 'if-match' in headers):
            return 404, b'<Error><Code>NoSuchKey</Code></Error>'
        if method == 'GET':
            return 200, self.objects[name]
        if exists and 'if-none-match' in headers or headers.get('if-match', self.tag(name)) != self.tag(name):
            return 412, b'<Error><Code>PreconditionFailed</Code></Error>'
        if method == 'PUT':
            if not exists:
                bisect.insort(self.names, name)
            self.objects[name] = sent
            return 200, b''
        if exists:
            self.names.remove(name)
            del self.objects[name]
        return 204, b''

    def listing(self, query: dict[str, str]) -> bytes:
        prefix, entries = query.get('prefix', ''), list[str]()
        place = bisect.bisect_left(self.names, query.get('continuation-token', prefix))
        while place < len(self.names) and (name := self.names[place]).startswith(prefix):
            if len(entries) == PAGE:
                entries.append(f'<IsTruncated>true</IsTruncated><NextContinuationToken>{name}</NextContinuationToken>')
                break
            end = name.find('/', len(prefix)) if 'delimiter' in query else -1
            if end < 0:
                entries.append(f'<Contents><Key>{quote(name)}</Key><Size>{len(self.objects[name])}</Size></Contents>')
                place += 1
            else:
                entries.append(f'<CommonPrefixes><Prefix>{quote(name[:end])}/</Prefix></CommonPrefixes>')
                # The character after the slash.
                place = bisect.bisect_left(self.names, name[:end] + '0')
        else:
            entries.append('<IsTruncated>false</IsTruncated>')
        return f'<ListBucketResult>{"".join(entries)}</ListBucketResult>'.encode()
