"""Tokens, the catalogue, and the documents by which clients discover each service's version."""
import secrets

from .errors import Malformed, Refusal
from .routes import route
from .schema import check
from .web import json_answer
from .world import PROJECT, USER, now, tokens

DOMAIN = {'id': 'default', 'name': 'Default'}
CATALOGUE = (('identity', 'keystone', '/identity/v3'), ('compute', 'nova', '/compute/v2.1'), ('network', 'neutron', '/network'),
             ('volumev3', 'cinderv3', '/volume/v3/' + PROJECT), ('image', 'glance', '/image'), ('load-balancer', 'octavia', '/load-balancer'),
             ('dns', 'designate', '/dns'))
VERSIONS = {'identity': ('v3', {'id': 'v3.14', 'status': 'stable'}), 'compute': ('v2.1', {'min_version': '2.1', 'version': '2.93'}),
            'network': ('v2.0', {}), 'volume': ('v3', {'id': 'v3.0', 'min_version': '3.0', 'version': '3.70'}), 'image': ('v2', {'id': 'v2.15'}),
            'load-balancer': ('v2', {'id': 'v2.26'}), 'dns': ('v2', {})}


def unauthorized():
    return Refusal(401, 'The request you have made requires authentication.')


def is_demo(given, key):
    if 'id' in given:
        return given['id'] == key
    if 'name' not in given or not given.get('domain'):
        raise Malformed('Invalid input: expecting to find an id, or a name and a domain.')
    return given['name'] == 'demo' and any(given['domain'].get(field) == value for field, value in DOMAIN.items())


def authenticate(auth):
    """Whether the token is scoped to the project."""
    identity = check(auth['identity'], {'methods': [str], 'password': dict, 'application_credential': dict}, ['methods'])
    if any(method not in identity for method in identity['methods']):
        raise Malformed('Expecting to find each method in identity.')
    if identity['methods'] == ['application_credential']:
        credential = identity['application_credential']
        if (credential.get('id'), credential.get('secret')) != ('app', 'app-secret'):
            raise unauthorized()
        if 'scope' in auth:
            raise Refusal(401, 'Error authenticating with application credential: Application credentials cannot request a scope.')
        return True
    if identity['methods'] != ['password']:
        raise unauthorized()
    user = check(identity['password'], {'user': {'id': str, 'name': str, 'password': str, 'domain': dict}}, ['user'])['user']
    if not is_demo(user, USER) or user.get('password') not in ('secret', 'planted-password'):
        raise unauthorized()
    if 'scope' in auth and not ('project' in auth['scope'] and is_demo(auth['scope']['project'], PROJECT)):
        raise unauthorized()
    return 'scope' in auth


@route('POST', '/identity/v3/auth/tokens', public=True)
def issue(request):
    shapes = {'identity': dict, 'scope': {'project': {'id': str, 'name': str, 'domain': dict}, 'domain': dict, 'system': dict}}
    auth = check(check(request.body, {'auth': dict}, ['auth'])['auth'], shapes, ['identity'])
    secret, pattern = 'gAAAAA' + secrets.token_urlsafe(132), '%Y-%m-%dT%H:%M:%S.000000Z'
    token = {'methods': auth['identity'].get('methods'), 'user': {'id': USER, 'name': 'demo', 'domain': DOMAIN, 'password_expires_at': None},
             'audit_ids': [secrets.token_urlsafe(16)], 'issued_at': now(pattern), 'expires_at': now(pattern, hours=1)}
    if authenticate(auth):
        tokens.add(secret)
        token |= {'project': {'id': PROJECT, 'name': 'demo', 'domain': DOMAIN}, 'is_domain': False,
                  'roles': [{'id': name, 'name': name} for name in ('member', 'reader', 'load-balancer_member')],
                  'catalog': [{'id': name, 'type': kind, 'name': name, 'endpoints': [
                      {'id': name, 'interface': 'public', 'region': 'RegionOne', 'region_id': 'RegionOne', 'url': request.base + path}]}
                      for kind, name, path in CATALOGUE]}
    return json_answer({'token': token}, 201, {'X-Subject-Token': secret})


def version(request, service):
    path, details = VERSIONS[service]
    return {'id': path, 'status': 'CURRENT', 'links': [{'rel': 'self', 'href': f'{request.base}/{service}/{path}/'}]} | details


@route('GET', f"/({'|'.join(VERSIONS)})", public=True)
def versions(request, service):
    listed = [version(request, service)]
    return json_answer({'versions': {'values': listed} if service == 'identity' else listed}, 300 if service in ('identity', 'volume', 'image') else 200)


@route('GET', '/(identity|compute|volume)/v(?:3|2.1)', public=True)
def one_version(request, service):
    return {'versions': [version(request, service)]} if service == 'volume' else {'version': version(request, service)}
