# Reads nodeup from the private bucket with this machine's service account. Python is on every image of Google's.
import hashlib
import http.client
import itertools
import json
import os
import sys
import time
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit
from urllib.request import ProxyHandler, Request, build_opener, urlopen

url, folder, size = sys.argv[1:]
store, program = urlsplit(url), Path('/usr/local/bin/nodeup')
service = os.environ.get('CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE', 'https://storage.googleapis.com/storage/v1/')


def is_nodeup(data: bytes) -> bool:
    return hashlib.sha256(data).hexdigest() == os.path.basename(folder)


def download() -> bytes:
    place = 'http://169.254.169.254/computeMetadata/v1/instance/service-accounts/default/token'
    token = json.load(build_opener(ProxyHandler({})).open(Request(place, None, {'Metadata-Flavor': 'Google'}), timeout=30))
    pieces: list[bytes] = []
    while sum(map(len, pieces)) < int(size) and b'' not in pieces:
        name = quote(f'{unquote(store.path).rstrip("/")}/{folder}/{len(pieces)}'.lstrip('/'), safe='')
        request = Request(f'{service}b/{store.netloc}/o/{name}?alt=media', None, {'Authorization': 'Bearer ' + token['access_token']})
        pieces.append(urlopen(request, timeout=30).read())
    return b''.join(pieces)


# A startup script runs at every boot.
if program.exists() and is_nodeup(program.read_bytes()):
    sys.exit()
# A new binding takes minutes to be known everywhere. A machine that gave up would stay in its group as a healthy one.
for attempt in itertools.count():
    try:
        data = download()
        break
    except (OSError, ValueError, KeyError, http.client.HTTPException) as error:
        print(f'kopslite: cannot read nodeup from the state store: {error}', file=sys.stderr)
        time.sleep(min(attempt, 30))
if not is_nodeup(data):
    sys.exit('kopslite: nodeup in the state store was altered; this machine does not become a node')
program.write_bytes(data)
program.chmod(0o755)
