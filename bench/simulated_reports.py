"""Reports of Nodes without machines, with the authentication codes without which kopslite would not read them."""
import base64
import hmac
import json
from pathlib import Path


class Reports:
    """Writes copies of a real worker's report; see ObjectAuthenticator and MachineKey."""

    def __init__(self, cluster: str, folder: Path) -> None:
        self.store = folder / 'state'
        self.status = self.store / cluster / 'status'
        (keyring,) = (folder / 'config/kopslite' / cluster).glob('*.keyring.json')
        self.readers = {key['reader']: key for key in json.loads(keyring.read_text())['readers']}
        self.sample = json.loads((self.status / 'nodes-1/nodeup.json').read_text())
        del self.sample['mac']
        self.sample.pop('after', None)

    def key(self, machine: str) -> bytes:
        """The first block of HKDF, without a salt."""
        extracted = hmac.digest(b'', base64.b64decode(self.readers['admin']['privateKey']), 'sha256')
        return hmac.digest(extracted, f'kopslite reports {self.readers["node"]["id"]} {machine}\x01'.encode(), 'sha256')

    def write(self, machine: str) -> None:
        path = self.status / machine / 'nodeup.json'
        report = json.dumps(self.sample, indent=2).replace('"nodes-1"', f'"{machine}"')
        code = hmac.digest(self.key(machine), f'{path.relative_to(self.store)}\0{report}'.encode(), 'sha256')
        path.parent.mkdir()
        path.write_text(f'{{"mac" : "{base64.b64encode(code).decode()}",{report[1:]}')
