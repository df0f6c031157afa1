"""Volumes, and their side of attachments."""
import ast
import string

from .errors import Malformed, Refusal
from .listing import linked_page
from .routes import route
from .schema import NULL, UUID, between, check, mapping, text, unwrap
from .world import (
    PROJECT,
    USER,
    ZONES,
    add,
    drop,
    every,
    exceeds,
    find,
    later,
    new_id,
    now,
    world,
)

ROOT = '/volume/v3/' + PROJECT
TYPES = ('__DEFAULT__', 'fast')
METADATA = mapping(text(255, 1), text())
SIZE, OPTIONAL = between(1, 2 ** 31), (text(), NULL)
ATTACHED = 'os-extended-volumes:volumes_attached'
TIME = '%Y-%m-%dT%H:%M:%S.000000'


def get(key):
    if not (volume := find('volumes', key)):
        raise Refusal(404, f'Volume {key} could not be found.')
    return volume


def check_space(more):
    if exceeds('gigabytes', sum(volume['size'] for volume in every('volumes')) + more):
        raise Refusal(413, f'VolumeSizeExceedsAvailableQuota: Requested volume or snapshot exceeds allowed gigabytes quota. Requested {more}G.')


def make(given):
    zone, kind = given.get('availability_zone') or 'nova', given.get('volume_type') or TYPES[0]
    if kind not in TYPES:
        raise Refusal(404, f'Volume type with name {kind} could not be found.')
    if zone not in ZONES:
        raise Refusal(400, f"Availability zone '{zone}' is invalid.")
    if exceeds('volumes', len(every('volumes')) + 1):
        raise Refusal(413, f"VolumeLimitExceeded: Maximum number of volumes allowed ({world.settings['quotas']['volumes']}) exceeded for quota 'volumes'.")
    check_space(int(given['size']))
    return add('volumes', {
        'name': given.get('name'), 'description': given.get('description'), 'size': int(given['size']), 'status': 'creating', 'availability_zone': zone,
        'volume_type': kind, 'metadata': given.get('metadata') or {}, 'attachments': [], 'bootable': str(bool(given.get('imageRef'))).lower(),
        'encrypted': False, 'multiattach': False, 'snapshot_id': None, 'source_volid': None, 'user_id': USER, 'created_at': now(TIME), 'updated_at': None,
        'os-vol-tenant-attr:tenant_id': PROJECT, 'links': []})


def move(volume, before, after):
    if volume['status'] == before:
        volume.update(status=after, updated_at=now(TIME))


def reserve(volume, server, delete_on_termination):
    devices = world.devices.setdefault(server['id'], {})
    names = ['/dev/vd' + letter for letter in string.ascii_lowercase[bool(server['image']):]]
    devices[volume['id']] = next(name for name in names if name not in devices.values())
    server[ATTACHED].append({'id': volume['id'], 'delete_on_termination': delete_on_termination})
    volume['status'] = 'attaching'


def connect(volume, server):
    if device := world.devices[server['id']].get(volume['id']):
        volume.update(status='in-use', attachments=[{'id': volume['id'], 'attachment_id': new_id(), 'volume_id': volume['id'], 'server_id': server['id'],
                                                     'host_name': None, 'device': device, 'attached_at': now(TIME)}])


def detach(volume, server):
    if world.devices.get(server['id'], {}).pop(volume['id'], None):
        server[ATTACHED] = [attached for attached in server[ATTACHED] if attached['id'] != volume['id']]
        volume.update(status='available', attachments=[])


def chosen(request):
    """Newest first. The filter `metadata` is a dictionary in Python's or JSON's notation."""
    try:
        wanted = ast.literal_eval(request.query.get('metadata', '{}')).items()
    except (ValueError, SyntaxError, AttributeError):
        raise Malformed('The metadata filter is not a dictionary.') from None
    fields = request.query.keys() & {'name', 'status', 'availability_zone'}
    return [volume for volume in reversed(every('volumes'))
            if wanted <= volume['metadata'].items() and all(volume[name] == request.query[name] for name in fields)]


@route('GET', ROOT + '/volumes/detail')
def details(request):
    return linked_page(request, 'volumes', chosen(request), lost_marker=404)


@route('GET', ROOT + '/volumes')
def index(request):
    return linked_page(request, 'volumes', chosen(request), lambda _, volume: {name: volume[name] for name in ('id', 'name', 'links')}, 404)


@route('GET', ROOT + '/volumes/*')
def show(_, key):
    return {'volume': get(key)}


@route('POST', ROOT + '/volumes', 202)
def create(request):
    volume = make(unwrap(request, 'volume', {'size': SIZE, 'name': OPTIONAL, 'description': OPTIONAL, 'availability_zone': OPTIONAL, 'volume_type': OPTIONAL,
                                             'metadata': (METADATA, NULL), 'imageRef': (UUID, NULL)}, ['size']))
    later('volume', move, volume, 'creating', 'available')
    return {'volume': volume}


@route('PUT', ROOT + '/volumes/*')
def update(request, key):
    get(key).update(unwrap(request, 'volume', {'name': OPTIONAL, 'description': OPTIONAL, 'metadata': METADATA}))
    return show(request, key)


@route('DELETE', ROOT + '/volumes/*', 202)
def delete(_, key):
    volume = get(key)
    if volume['status'] not in ('available', 'error', 'error_extending'):
        raise Refusal(400, 'Invalid volume: Volume status must be available or error or error_restoring or error_extending or error_managing and must not '
                      'be migrating, attached, belong to a group, have snapshots, awaiting a transfer, or be disassociated from snapshots after volume transfer.')
    volume['status'] = 'deleting'
    later('volume', drop, 'volumes', key)


@route('GET', ROOT + '/volumes/*/metadata')
@route('POST', ROOT + '/volumes/*/metadata')
@route('PUT', ROOT + '/volumes/*/metadata')
def metadata(request, key):
    volume = get(key)
    if request.verb != 'GET':
        volume['metadata'] = (volume['metadata'] if request.verb == 'POST' else {}) | check(request.body, {'metadata': METADATA}, ['metadata'])['metadata']
    return {'metadata': volume['metadata']}


@route('DELETE', ROOT + '/volumes/*/metadata/*')
def delete_metadata_item(_, key, name):
    if get(key)['metadata'].pop(name, None) is None:
        raise Refusal(404, f'Volume {key} has no metadata with key {name}.')


def grow(volume, size, status):
    volume['size'] = size
    move(volume, 'extending', status)


@route('POST', ROOT + '/volumes/*/action', 202)
def extend(request, key):
    size, volume = int(unwrap(request, 'os-extend', {'new_size': SIZE}, ['new_size'])['new_size']), get(key)
    named = request.headers.get('OpenStack-API-Version', '').removeprefix('volume 3.')
    online = named == 'volume latest' or named.isdigit() and int(named) >= 42
    if volume['status'] not in ('available', 'in-use')[:1 + online]:
        raise Refusal(400, f"Invalid volume: Volume {key} status must be '{{'status': 'available'}}' to extend, currently {volume['status']}.")
    if size <= volume['size']:
        raise Refusal(400, f"Invalid input received: New size for extend must be greater than current size. (current: {volume['size']}, extended: {size}).")
    check_space(size - volume['size'])
    later('volume', grow, volume, size, volume['status'])
    volume['status'] = 'extending'


@route('GET', ROOT + '/os-availability-zone')
def zones(_):
    return {'availabilityZoneInfo': [{'zoneName': name, 'zoneState': {'available': True}} for name in ZONES]}


@route('GET', ROOT + '/types')
def types(_):
    return {'volume_types': [{'id': name, 'name': name, 'is_public': True} for name in TYPES]}
