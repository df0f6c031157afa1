"""Reads nodeup from the state store with the key of the join document in $JOIN_DOCUMENT. Python comes with cloud-init."""
import base64
import configparser
import hashlib
import hmac
import http.client
import itertools
import json
import os
import ssl
import sys
import time
from urllib.parse import parse_qsl, quote, unquote, urlsplit
from urllib.request import Request, urlopen

folder, size = sys.argv[1:]
join = json.loads(os.environ['JOIN_DOCUMENT'])['join']
store = urlsplit(join['boot']['store'])
options = dict(parse_qsl(store.query))
region = options.get('region', 'us-east-1')
file = configparser.ConfigParser(interpolation=None)
file.read_string(base64.b64decode(join['credentials']).decode())
key = file[file.sections()[0]]


def sha256(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def signed(name: str) -> Request:
    endpoint = urlsplit(options.get('endpoint', f'https://s3.{region}.amazonaws.com'))
    host, path = endpoint.netloc, quote(f"{unquote(store.path).rstrip('/')}/{name}")
    host, path = (f'{store.netloc}.{host}', path) if options.get('style') == 'virtual' else (host, f'/{store.netloc}{path}')
    now = time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())
    headers = {'host': host, 'x-amz-content-sha256': sha256(b''), 'x-amz-date': now}
    if 'aws_session_token' in key:
        headers['x-amz-security-token'] = key['aws_session_token']
    names, scope = ';'.join(headers), f'{now[:8]}/{region}/s3/aws4_request'
    request = '\n'.join(['GET', path, '', *(f'{n}:{v}' for n, v in headers.items()), '', names, sha256(b'')])
    code = ('AWS4' + key['aws_secret_access_key']).encode()
    for part in [*scope.split('/'), f'AWS4-HMAC-SHA256\n{now}\n{scope}\n{sha256(request.encode())}']:
        code = hmac.digest(code, part.encode(), 'sha256')
    headers['authorization'] = f"AWS4-HMAC-SHA256 Credential={key['aws_access_key_id']}/{scope}, SignedHeaders={names}, Signature={code.hex()}"
    return Request(f'{endpoint.scheme}://{host}{path}', None, headers)


def read(name: str) -> bytes:
    request = Request(f'{store.geturl()}/{name}', None, {'Authorization': f"Bearer {key['token']}"}) if 'token' in key else signed(name)
    trust = ssl.create_default_context(cadata=base64.b64decode(key.get('authorities', '')).decode() or None)
    # Since 3.13, Python refuses authorities that nodeup takes.
    trust.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return bytes(urlopen(request, timeout=30, context=trust).read())


for attempt in itertools.count():
    try:
        pieces: list[bytes] = []
        while sum(map(len, pieces)) < int(size) and b'' not in pieces:
            pieces.append(read(f'{folder}/{len(pieces)}'))
        break
    except (OSError, http.client.HTTPException) as error:
        print(f'kopslite: cannot read nodeup from the state store: {error}', file=sys.stderr)
        region = (getattr(error, 'headers', None) or {}).get('x-amz-bucket-region', region)
        time.sleep(min(attempt, 30))
if sha256(b''.join(pieces)) != os.path.basename(folder):
    sys.exit('kopslite: nodeup in the state store was altered; this machine does not become a node')
with open('/usr/local/bin/nodeup', 'wb') as program:
    program.writelines(pieces)
os.chmod(program.name, 0o755)
