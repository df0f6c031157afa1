# Reads nodeup from the private bucket with this machine's role. Python comes with cloud-init, whereas curl may be
# missing or too old to sign.
import hashlib, hmac, http.client, itertools, json, os, sys, time
from urllib.parse import parse_qsl, quote, unquote, urlsplit
from urllib.request import Request, urlopen

store, folder, size, region = sys.argv[1:]
store = urlsplit(store)
options = dict(parse_qsl(store.query))
region = options.get('region', region)
sha256 = lambda data: hashlib.sha256(data).hexdigest()
call = lambda url, headers, method='GET': urlopen(Request(url, None, headers, method=method), timeout=30).read()

def credentials():
    base = 'http://169.254.169.254/latest/'
    token = call(base + 'api/token', {'X-aws-ec2-metadata-token-ttl-seconds': '60'}, 'PUT')
    roles, headers = base + 'meta-data/iam/security-credentials/', {'X-aws-ec2-metadata-token': token}
    return json.loads(call(roles + call(roles, headers).decode().strip(), headers))

def read(key, role):
    endpoint = options.get('endpoint', f'https://s3.{region}.amazonaws.com')
    path = quote(f"/{store.netloc}{unquote(store.path).rstrip('/')}/{key}")
    now = time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())
    headers = {'host': urlsplit(endpoint).netloc, 'x-amz-content-sha256': sha256(b''), 'x-amz-date': now,
               'x-amz-security-token': role['Token']}
    names, scope = ';'.join(headers), f'{now[:8]}/{region}/s3/aws4_request'
    request = '\n'.join(['GET', path, '', *(f'{n}:{v}' for n, v in headers.items()), '', names, sha256(b'')])
    code = ('AWS4' + role['SecretAccessKey']).encode()
    for part in scope.split('/') + [f'AWS4-HMAC-SHA256\n{now}\n{scope}\n{sha256(request.encode())}']:
        code = hmac.digest(code, part.encode(), 'sha256')
    headers['authorization'] = (f"AWS4-HMAC-SHA256 Credential={role['AccessKeyId']}/{scope}, SignedHeaders={names}, "
                                f'Signature={code.hex()}')
    return call(endpoint + path, headers)

# A new role takes a while to be known everywhere. A machine that gave up would stay in its group as a healthy one.
for attempt in itertools.count():
    try:
        role, pieces = credentials(), []
        while sum(map(len, pieces)) < int(size) and b'' not in pieces:
            pieces.append(read(f'{folder}/{len(pieces)}', role))
        break
    except (OSError, ValueError, KeyError, http.client.HTTPException) as error:
        print(f'kopslite: cannot read nodeup from the state store: {error}', file=sys.stderr)
        region = (getattr(error, 'headers', None) or {}).get('x-amz-bucket-region', region)
        time.sleep(min(attempt, 30))
if sha256(b''.join(pieces)) != os.path.basename(folder):
    sys.exit('kopslite: nodeup in the state store was altered; this machine does not become a node')
with open('/usr/local/bin/nodeup', 'wb') as file:
    file.writelines(pieces)
os.chmod(file.name, 0o755)
