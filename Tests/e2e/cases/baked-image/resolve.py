"""Fails unless the cluster's DNS knows the address of the API server's Service (RFC 1035)."""
import socket

name = b"".join(bytes([len(label)]) + label for label in b"kubernetes.default.svc.cluster.local.".split(b"."))
with socket.socket(type=socket.SOCK_DGRAM) as server:
    server.settimeout(1)
    server.sendto(b"\0\1\1\0\0\1\0\0\0\0\0\0" + name + b"\0\1\0\1", ("100.64.0.10", 53))
    assert socket.inet_aton("100.64.0.1") in server.recv(512)
