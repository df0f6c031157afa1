"""Writes what a cluster's machines would write into a directory store, with the keys that they would have been given."""

import base64
import hashlib
import hmac
import json
import time
from pathlib import Path

IDENTITY = "0f" * 16


class Machines:
    def __init__(self, folder: Path, keyring: Path) -> None:
        self.folder = folder
        self.readers = {key["reader"]: key for key in json.loads(keyring.read_text())["readers"]}

    def key(self, reader: str, purpose: str) -> bytes:
        """HKDF with SHA-256 and no salt (RFC 5869)."""
        extracted = hmac.digest(bytes(32), base64.b64decode(self.readers[reader]["privateKey"]), "sha256")
        return hmac.digest(extracted, b"kopslite " + purpose.encode() + b"\x01", "sha256")

    def write(self, path: str, content: bytes, key: bytes | None = None) -> None:
        if key:
            code = hmac.digest(key, f"{self.folder.name}/{path}\0".encode() + content, "sha256")
            content = b'{"mac" : "%s",%s' % (base64.b64encode(code), content[1:])
        (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / path).write_bytes(content)

    def report(self, worker: str, agent: str, fields: dict) -> None:
        now = time.strftime("%FT%TZ", time.gmtime())
        report = {"agent": agent, "instance": worker, "instanceGroup": "nodes", "phase": "converged", "activity": "", "spans": []}
        report |= {"tasksDone": 1, "tasksTotal": 1, "tasksChanged": 0, "started": now, "updated": now, "featureLevel": 99}
        key = self.key("admin", f"reports {self.readers['node']['id']} {worker}")
        self.write(f"status/{worker}/{agent}.json", json.dumps(report | fields).encode(), key)

    def back_up(self) -> None:
        """etcd's record, and a backup whose one chunk is no snapshot."""
        key = self.key("control-plane", "object authentication")
        source = {"clusterName": self.folder.name, "etcdCluster": "main", "epoch": 1}
        members = {"a": {"incarnation": 1, "state": "voter", "etcdID": 1}}
        self.write("etcd/main/identity.json", encoded(source | {"id": IDENTITY, "fence": 1, "incarnations": 1, "members": members}), key)
        chunk, now = b"snapshot", time.gmtime()
        name = time.strftime("%Y%m%dT%H%M%SZ-000009", now)
        facts = {"size": len(chunk), "sha256": hashlib.sha256(chunk).hexdigest()}
        record = {"name": name, "source": source | {"identity": IDENTITY}, "member": "a", "etcdRelease": "3.5.26", "reason": "scheduled"}
        record |= {"taken": time.strftime("%FT%TZ", now), "chunks": [facts | {"name": "0"}]}
        record["snapshot"] = facts | {"hash": 1, "revision": 9, "records": 1}
        self.write(f"etcd/main/backups/{name}/0", chunk)
        meta = {"format": 1, "record": record, "sha256": hashlib.sha256(encoded(record)).hexdigest()}
        self.write(f"etcd/main/backups/{name}/meta.json", encoded(meta), key)


def encoded(value: dict) -> bytes:
    """As Foundation prints JSON."""
    return json.dumps(value, indent=2, sort_keys=True, separators=(",", " : ")).encode() + b"\n"
