"""Real packets between two network namespaces, each of which is named by the folder of a process in /proc."""
import ctypes
import socket
import struct
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

PORT = 9000
SECONDS = 2


@contextmanager
def entered(process: Path) -> Iterator[None]:
    """The sockets that this thread opens meanwhile belong to the process's network, and stay there."""
    def enter(descriptor: int) -> None:
        if ctypes.CDLL(None, use_errno=True).setns(descriptor, 0) != 0:
            raise OSError(ctypes.get_errno(), f'cannot switch to or from the network of {process}; this needs root')

    with Path('/proc/thread-self/ns/net').open('rb') as own, (process / 'ns/net').open('rb') as other:
        enter(other.fileno())
        try:
            yield
        finally:
            enter(own.fileno())


class Route:
    """From a client to the server's address."""

    def __init__(self, client: Path, server: Path, address: str) -> None:
        self.client, self.server, self.target = client, server, (address, PORT)

    def passes(self, patience: float = 0.2) -> bool:
        """Whether a datagram arrives."""
        with entered(self.server):
            receiver = socket.socket(type=socket.SOCK_DGRAM)
        with receiver, entered(self.client), socket.socket(type=socket.SOCK_DGRAM) as sender:
            receiver.bind(self.target)
            receiver.settimeout(patience)
            sender.sendto(b'?', self.target)
            try:
                return receiver.recv(1) == b'?'
            except TimeoutError:
                return False

    def listen(self) -> socket.socket:
        with entered(self.server):
            return socket.create_server(self.target)

    def stream(self) -> float:
        """The bytes that one connection carries in a second."""
        def drain(connection: socket.socket) -> int:
            with connection:
                buffer = bytearray(1 << 20)
                return sum(iter(lambda: connection.recv_into(buffer), 0))

        with self.listen() as listener, ThreadPoolExecutor(1) as pool:
            with entered(self.client), socket.create_connection(self.target, timeout=10) as sender:
                received, block, start = pool.submit(drain, listener.accept()[0]), bytes(1 << 20), time.monotonic()
                while time.monotonic() < start + SECONDS:
                    sender.sendall(block)
            return received.result() / (time.monotonic() - start)

    def connections(self) -> float:
        """The connections that are made in a second, one after the other."""
        with self.listen() as listener, entered(self.client):
            count, start = 0, time.monotonic()
            while time.monotonic() < start + SECONDS:
                with socket.socket() as own:
                    # A reset frees the port at once.
                    own.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
                    own.connect(self.target)
                    accepted = listener.accept()[0]
                accepted.close()
                count += 1
            return count / (time.monotonic() - start)
