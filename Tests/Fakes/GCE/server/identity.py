"""The identity tokens that the metadata server signs, and the public key with which anybody can check them."""
import base64
import functools
import json
import time

from .links import name_of, project_of, scope_of
from .world import PROJECTS

KEY_ID = 'f00d' * 10


@functools.cache
def key():
    # Most tests need no key, and the import takes as long as the server's start.
    from cryptography.hazmat.primitives.asymmetric import rsa
    return rsa.generate_private_key(65537, 2048)


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b'=').decode()


def certificates():
    numbers = key().public_key().public_numbers()
    return {'keys': [{'kid': KEY_ID, 'kty': 'RSA', 'alg': 'RS256', 'use': 'sig',
                      'n': encoded(numbers.n.to_bytes(256)), 'e': encoded(numbers.e.to_bytes(3))}]}


def token(path, instance, query):
    """Only the full format names the machine."""
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import padding
    now, project = int(time.time()), project_of(path)
    claims = {'iss': 'https://accounts.google.com', 'aud': query['audience'], 'iat': now, 'exp': now + 3600}
    if query.get('format') == 'full':
        claims['email'] = instance['serviceAccounts'][0]['email']
        claims['google'] = {'compute_engine': {
            'project_id': project, 'project_number': int(PROJECTS[project]), 'zone': name_of(scope_of(path)),
            'instance_id': instance['id'], 'instance_name': name_of(path)}}
    signed = '.'.join(encoded(json.dumps(part).encode()) for part in ({'alg': 'RS256', 'kid': KEY_ID, 'typ': 'JWT'}, claims))
    return f'{signed}.{encoded(key().sign(signed.encode(), padding.PKCS1v15(), hashes.SHA256()))}'
