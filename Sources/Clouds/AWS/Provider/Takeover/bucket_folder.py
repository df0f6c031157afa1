# SPDX-License-Identifier: Apache-2.0
"""A folder in S3, read and written with the role of this machine, which has Python but may have no client for AWS."""
import hashlib
import hmac
import json
import time
from urllib.error import HTTPError
from urllib.parse import parse_qsl, quote, unquote, urlsplit
from urllib.request import ProxyHandler, Request, build_opener, urlopen


def credentials() -> 'dict[str, str]':
    def ask(path: str, headers: 'dict[str, str]', method: str = 'GET') -> str:
        request = Request('http://169.254.169.254/latest/' + path, None, headers, method=method)
        return str(build_opener(ProxyHandler({})).open(request, timeout=5).read().decode())

    token = {'X-aws-ec2-metadata-token': ask('api/token', {'X-aws-ec2-metadata-token-ttl-seconds': '60'}, 'PUT')}
    roles = 'meta-data/iam/security-credentials/'
    return dict(json.loads(ask(roles + ask(roles, token).strip(), token)))


class Folder:
    def __init__(self, url: str, region: str) -> None:
        self.place = urlsplit(url)
        self.options = dict(parse_qsl(self.place.query))
        self.region = self.options.get('region', region)

    def get(self, name: str) -> bytes:
        return self.call('GET', name, b'')

    def put(self, name: str, data: bytes) -> None:
        self.call('PUT', name, data)

    def call(self, method: str, name: str, body: bytes) -> bytes:
        role, now = credentials(), time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())
        endpoint = self.options.get('endpoint', f'https://s3.{self.region}.amazonaws.com')
        path = quote(f"/{self.place.netloc}{unquote(self.place.path).rstrip('/')}/{name}")
        digest = hashlib.sha256(body).hexdigest()
        headers = {'host': urlsplit(endpoint).netloc, 'x-amz-content-sha256': digest, 'x-amz-date': now,
                   'x-amz-security-token': role['Token']}
        names, scope = ';'.join(headers), f'{now[:8]}/{self.region}/s3/aws4_request'
        request = '\n'.join([method, path, '', *(f'{key}:{value}' for key, value in headers.items()), '', names, digest])
        code = ('AWS4' + role['SecretAccessKey']).encode()
        for part in [*scope.split('/'), f'AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}']:
            code = hmac.digest(code, part.encode(), 'sha256')
        headers['authorization'] = (f"AWS4-HMAC-SHA256 Credential={role['AccessKeyId']}/{scope}, SignedHeaders={names}, "
                                    f'Signature={code.hex()}')
        headers['content-type'] = 'application/octet-stream'
        try:
            return bytes(urlopen(Request(endpoint + path, body or None, headers, method=method), timeout=30).read())
        except HTTPError as error:
            # The bucket may be in another region than the cluster.
            self.region = error.headers.get('x-amz-bucket-region', self.region)
            raise
