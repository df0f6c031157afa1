"""Nova apart from servers: microversions, flavors, zones, keypairs, server groups and limits."""
import base64
import hashlib
import re

from .errors import Malformed, Refusal
from .listing import linked_page
from .routes import route
from .schema import between, matching, text, unwrap
from .web import Answer, json_answer
from .world import PROJECT, USER, ZONES, add, drop, every, exceeds, find, now, world

ROOT, NEWEST = '/compute/v2.1', (2, 93)
POLICIES = {'affinity', 'anti-affinity'}
TITLES = {'servers': 'Instance', 'flavors': 'Flavor', 'keypairs': 'Keypair', 'server-groups': 'Instance group'}


def microversion(request):
    named = re.search(r'\bcompute +([^, ]+)', request.headers.get('OpenStack-API-Version', ''))
    wanted = named[1] if named else request.headers.get('X-OpenStack-Nova-API-Version', '2.1')
    if wanted == 'latest':
        return NEWEST
    if not re.fullmatch(r'[1-9]\d*\.(0|[1-9]\d*)', wanted):
        raise Malformed(f'API Version String {wanted} is of invalid format. Must be of format MajorNum.MinorNum.')
    version = tuple(map(int, wanted.split('.')))
    if not (2, 1) <= version <= NEWEST:
        raise Malformed(f'Version {wanted} is not supported by the API. Minimum is 2.1 and maximum is 2.93.', 406)
    return version


def since(request, minor, fields):
    return fields if request.version >= (2, minor) else {}


def get(collection, key, status=404):
    if not (item := find(collection, key)):
        raise Refusal(status, f'{TITLES[collection]} {key} could not be found.')
    return item


@route('GET', ROOT + '/flavors/detail')
def flavor_details(request):
    return linked_page(request, 'flavors', every('flavors'))


@route('GET', ROOT + '/flavors')
def flavors(request):
    return linked_page(request, 'flavors', every('flavors'), lambda _, item: {'id': item['id'], 'name': item['name'], 'links': []})


@route('GET', ROOT + '/flavors/*')
def flavor(_, key):
    return {'flavor': get('flavors', key)}


@route('GET', ROOT + '/os-availability-zone')
def zones(_):
    return {'availabilityZoneInfo': [{'zoneName': name, 'zoneState': {'available': True}, 'hosts': None} for name in ZONES]}


def usage():
    sizes = [server['flavor'] for server in every('servers')]
    return {'instances': len(sizes), 'cores': sum(size['vcpus'] for size in sizes), 'ram': sum(size['ram'] for size in sizes)}


@route('GET', ROOT + '/limits')
def limits(_):
    quotas, used = world.settings['quotas'], usage()
    return {'limits': {'rate': [], 'absolute': {
        'maxTotalInstances': quotas.get('instances', -1), 'maxTotalCores': quotas.get('cores', -1), 'maxTotalRAMSize': quotas.get('ram', -1),
        'maxTotalKeypairs': quotas.get('keypairs', -1), 'maxServerGroups': quotas.get('server-groups', -1), 'maxServerMeta': 128,
        'maxServerGroupMembers': quotas.get('server-group-members', -1), 'totalInstancesUsed': used['instances'], 'totalCoresUsed': used['cores'],
        'totalRAMUsed': used['ram'], 'totalServerGroupsUsed': len(every('server-groups'))}}}


def keypair_summary(request, pair):
    return {name: pair[name] for name in ('name', 'public_key', 'fingerprint')} | since(request, 2, {'type': 'ssh'})


@route('GET', ROOT + '/os-keypairs')
def keypairs(request):
    def view(request, pair):
        return {'keypair': keypair_summary(request, pair)}
    pairs = sorted(every('keypairs'), key=lambda pair: pair['name'])
    return linked_page(request, 'keypairs', pairs, view) if request.version >= (2, 35) else {'keypairs': [view(request, pair) for pair in pairs]}


@route('GET', ROOT + '/os-keypairs/*')
def keypair(_, name):
    return {'keypair': get('keypairs', name) | {'id': 1, 'deleted': False}}


def fingerprint(public_key):
    try:
        kind, encoded, *_ = public_key.split()
        blob = base64.b64decode(encoded, validate=True)
    except ValueError:
        kind, blob = '?', b''
    if not blob[4:].startswith(kind.encode()):
        raise Refusal(400, 'Keypair data is invalid: failed to generate fingerprint')
    return hashlib.md5(blob).digest().hex(':')


@route('POST', ROOT + '/os-keypairs')
def create_keypair(request):
    name = matching(r'[-\w @.]{1,255}' if request.version >= (2, 92) else r'[-\w ]{1,255}')
    given = unwrap(request, 'keypair', {'name': name, 'public_key': str} | since(request, 2, {'type': {'ssh'}}), ['name', 'public_key'])
    if find('keypairs', given['name']):
        raise Refusal(409, f"Key pair '{given['name']}' already exists.")
    if exceeds('keypairs', len(every('keypairs')) + 1):
        raise Refusal(403, 'Quota exceeded, too many key pairs.')
    pair = add('keypairs', given | {'id': given['name'], 'type': 'ssh', 'fingerprint': fingerprint(given['public_key']), 'user_id': USER,
                                    'created_at': now('%Y-%m-%dT%H:%M:%S.000000')})
    return json_answer({'keypair': keypair_summary(request, pair) | {'user_id': USER}}, 201 if request.version >= (2, 2) else 200)


@route('DELETE', ROOT + '/os-keypairs/*')
def delete_keypair(request, name):
    drop('keypairs', get('keypairs', name)['id'])
    return Answer(204 if request.version >= (2, 2) else 202)


def group_view(request, group):
    if request.version >= (2, 64):
        return group
    return {name: group[name] for name in ('id', 'name', 'members')} | {'policies': [group['policy']], 'metadata': {}}


@route('GET', ROOT + '/os-server-groups')
def groups(request):
    """These pages go by offset, and have no links."""
    start, limit = int(request.query.get('offset', 0)), min(int(request.query.get('limit', 0)) or 1000, 1000)
    return {'server_groups': [group_view(request, group) for group in every('server-groups')[start:start + limit]]}


@route('GET', ROOT + '/os-server-groups/*')
def group(request, key):
    return {'server_group': group_view(request, get('server-groups', key))}


@route('POST', ROOT + '/os-server-groups')
def create_group(request):
    policies = POLICIES | {'soft-' + name for name in POLICIES if request.version >= (2, 15)}
    if request.version >= (2, 64):
        given = unwrap(request, 'server_group', {'name': text(255, 1), 'policy': policies, 'rules': {'max_server_per_host': between(1, 2 ** 31)}},
                       ['name', 'policy'])
    else:
        given = unwrap(request, 'server_group', {'name': text(255, 1), 'policies': tuple((lambda value, name=name: value == [name]) for name in policies)},
                       ['name', 'policies'])
    policy = given.get('policy') or given['policies'][0]
    if given.get('rules') and policy != 'anti-affinity':
        raise Malformed('Only anti-affinity policy supports rules.')
    if exceeds('server-groups', len(every('server-groups')) + 1):
        raise Refusal(403, 'Quota exceeded, too many server groups.')
    created = add('server-groups', {'name': given['name'], 'policy': policy, 'rules': given.get('rules', {}), 'members': [], 'project_id': PROJECT,
                                    'user_id': USER})
    return {'server_group': group_view(request, created)}


@route('DELETE', ROOT + '/os-server-groups/*', 204)
def delete_group(_, key):
    drop('server-groups', get('server-groups', key)['id'])
