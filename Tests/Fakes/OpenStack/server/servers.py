"""Servers once they exist: reading, metadata, tags, actions, volume attachments and deletion."""
import re

from . import cinder, neutron
from .errors import Malformed, Refusal
from .launches import METADATA, NAME, tag_list
from .listing import linked_page, tagged
from .nova import ROOT, get, since
from .routes import route
from .schema import NULL, UUID, between, check, text, unwrap
from .web import Answer
from .world import drop, every, find, later, world

ATTACHED = 'os-extended-volumes:volumes_attached'
INTRODUCED = {'locked': 9, 'description': 19, 'tags': 26, 'server_groups': 71, 'OS-EXT-SRV-ATTR:hostname': 90}


def addresses(server):
    found = {}
    for port in every('ports', device_id=server['id']):
        pairs = [('fixed', fixed['ip_address']) for fixed in port['fixed_ips']]
        pairs += [('floating', floating['floating_ip_address']) for floating in every('floatingips', port_id=port['id'])]
        found.setdefault(find('networks', port['network_id'])['name'], []).extend(
            {'version': 6 if ':' in address else 4, 'addr': address, 'OS-EXT-IPS:type': kind, 'OS-EXT-IPS-MAC:mac_addr': port['mac_address']}
            for kind, address in pairs)
    return found


def complete(server):
    groups = [{'name': find('security-groups', key)['name']} for port in every('ports', device_id=server['id']) for key in port['security_groups']]
    return server | {'addresses': addresses(server)} | ({'security_groups': groups} if groups else {})


def view(request, server):
    hidden = {'user_data', 'console'} | {name for name, minor in INTRODUCED.items() if request.version < (2, minor)}
    shown = {name: value for name, value in complete(server).items() if name not in hidden}
    if request.version < (2, 47):
        shown['flavor'] = {'id': every('flavors', name=server['flavor']['original_name'])[0]['id']}
    return shown


def chosen(request):
    """Newest first. Nova ignores filters that it does not know, metadata among them, and `name` is a regular expression."""
    servers = [server for server in reversed(every('servers')) if re.search(request.query.get('name', ''), server['name'])
               and request.query.get('status', server['status']).upper() == server['status']]
    return tagged(request, servers) if request.version >= (2, 26) else servers


@route('GET', ROOT + '/servers/detail')
def details(request):
    """By default Nova silently leaves out the servers of a cell that is down."""
    return linked_page(request, 'servers', [] if world.settings['cellIsDown'] else chosen(request), view)


@route('GET', ROOT + '/servers')
def index(request):
    return linked_page(request, 'servers', chosen(request), lambda _, server: {name: server[name] for name in ('id', 'name', 'links')})


@route('GET', ROOT + '/servers/*')
def show(request, key):
    if world.settings['cellIsDown']:
        raise Refusal(500, 'Unexpected API Error.')
    groups = [group['id'] for group in every('server-groups') if key in group['members']]
    return {'server': view(request, get('servers', key) | {'server_groups': groups})}


@route('PUT', ROOT + '/servers/*')
def update(request, key):
    get('servers', key).update(unwrap(request, 'server', {'name': NAME} | since(request, 19, {'description': (text(), NULL)})))
    return show(request, key)


def remove(server):
    for attached in list(server[ATTACHED]):
        if volume := find('volumes', attached['id']):
            cinder.detach(volume, server)
            if attached['delete_on_termination']:
                drop('volumes', volume['id'])
    for port in every('ports', device_id=server['id']):
        port.update(device_id='', device_owner='', status='DOWN')
        if port['id'] in world.novas_ports:
            neutron.remove('ports', port)
    for group in every('server-groups'):
        group['members'] = [member for member in group['members'] if member != server['id']]
    drop('servers', server['id'])


@route('DELETE', ROOT + '/servers/*', 204)
def delete(_, key):
    server = get('servers', key)
    if server['locked']:
        raise Refusal(409, f'Instance {key} is locked')
    server['OS-EXT-STS:task_state'] = 'deleting'
    later('compute', remove, server)


def ready(key, action, states=('active', 'stopped')):
    server = get('servers', key)
    if server['OS-EXT-STS:vm_state'] not in states:
        raise Refusal(409, f"Cannot '{action}' instance {key} while it is in vm_state {server['OS-EXT-STS:vm_state']}")
    if server['OS-EXT-STS:task_state']:
        raise Refusal(409, f"Cannot '{action}' instance {key} while it is in task_state {server['OS-EXT-STS:task_state']}")
    return server


@route('GET', ROOT + '/servers/*/metadata')
def metadata(_, key):
    return {'metadata': get('servers', key)['metadata']}


@route('POST', ROOT + '/servers/*/metadata')
@route('PUT', ROOT + '/servers/*/metadata')
def write_metadata(request, key):
    given, server = check(request.body, {'metadata': METADATA}, ['metadata'])['metadata'], ready(key, 'update metadata')
    server['metadata'] = (server['metadata'] if request.verb == 'POST' else {}) | given
    return metadata(request, key)


@route('GET', ROOT + '/servers/*/metadata/*')
def metadata_item(_, key, name):
    if name not in (items := get('servers', key)['metadata']):
        raise Refusal(404, 'Metadata item was not found')
    return {'meta': {name: items[name]}}


@route('PUT', ROOT + '/servers/*/metadata/*')
def write_metadata_item(request, key, name):
    if list(check(request.body, {'meta': METADATA}, ['meta'])['meta']) != [name]:
        raise Malformed('Request body and URI mismatch')
    ready(key, 'update metadata')['metadata'].update(request.body['meta'])
    return request.body


@route('DELETE', ROOT + '/servers/*/metadata/*', 204)
def delete_metadata_item(request, key, name):
    metadata_item(request, key, name)
    del ready(key, 'delete metadata')['metadata'][name]


@route('GET', ROOT + '/servers/*/tags')
@route('PUT', ROOT + '/servers/*/tags')
def tags(request, key):
    if request.version < (2, 26):
        raise Malformed('The resource could not be found.', 404)
    if request.verb == 'PUT':
        ready(key, 'update tags')['tags'] = sorted(set(check(request.body, {'tags': tag_list}, ['tags'])['tags']))
    return {'tags': get('servers', key)['tags']}


@route('POST', ROOT + '/servers/*/action')
def act(request, key):
    shapes = {'os-getConsoleOutput': {'length': (between(-1, 2 ** 31), NULL)}, 'os-stop': NULL, 'os-start': NULL, 'reboot': {'type': {'SOFT', 'HARD'}}}
    (action, given), = check(request.body, shapes).items()
    if action == 'os-getConsoleOutput':
        server, length = get('servers', key), int(-1 if given.get('length') is None else given['length'])
        if not server['hostId']:
            raise Refusal(409, f'Instance {key} is not ready')
        lines = server.get('console', 'FAKE CONSOLE OUTPUT\nANOTHER\nLAST LINE').split('\n')
        return {'output': '\n'.join(lines if length < 0 else lines[max(len(lines) - length, 0):])}
    server = ready(key, action.removeprefix('os-'), ('stopped',) if action == 'os-start' else ('active',))
    status, state, power = ('SHUTOFF', 'stopped', 4) if action == 'os-stop' else ('ACTIVE', 'active', 1)
    later('compute', dict.update, server, {'status': status, 'OS-EXT-STS:vm_state': state, 'OS-EXT-STS:power_state': power})
    return Answer(202)


def attachment(server, key):
    if key not in world.devices.get(server['id'], {}):
        raise Refusal(404, f"Instance {server['id']} is not attached to volume {key}")
    return {'id': key, 'volumeId': key, 'serverId': server['id'], 'device': world.devices[server['id']][key]}


@route('GET', ROOT + '/servers/*/os-volume_attachments')
def attachments(_, key):
    server = get('servers', key)
    return {'volumeAttachments': [attachment(server, attached['id']) for attached in server[ATTACHED]]}


@route('GET', ROOT + '/servers/*/os-volume_attachments/*')
def show_attachment(_, key, volume):
    return {'volumeAttachment': attachment(get('servers', key), volume)}


@route('POST', ROOT + '/servers/*/os-volume_attachments')
def attach(request, key):
    shapes = {'volumeId': UUID, 'device': (str, NULL)} | since(request, 49, {'tag': text(60, 1)}) | since(request, 79, {'delete_on_termination': bool})
    given = unwrap(request, 'volumeAttachment', shapes, ['volumeId'])
    server, volume = ready(key, 'attach_volume'), cinder.get(given['volumeId'])
    if volume['id'] in world.devices.get(key, {}):
        raise Refusal(400, f"Invalid volume: volume {volume['id']} already attached")
    if volume['status'] != 'available':
        raise Refusal(400, f"Invalid input received: Invalid volume: Volume {volume['id']} status must be available or downloading to reserve, "
                      f"but the current status is {volume['status']}. (HTTP 400)")
    cinder.reserve(volume, server, given.get('delete_on_termination', False))
    later('volume', cinder.connect, volume, server)
    return {'volumeAttachment': attachment(server, volume['id'])}


@route('DELETE', ROOT + '/servers/*/os-volume_attachments/*', 202)
def detach(_, key, volume_id):
    server, volume = ready(key, 'detach_volume'), cinder.get(volume_id)
    if attachment(server, volume_id)['device'] == '/dev/vda':
        raise Refusal(400, 'Cannot detach a root device volume')
    if volume['status'] != 'in-use':
        raise Refusal(400, "Invalid volume: Invalid input received: Invalid volume: Unable to detach volume. Volume status must be 'in-use' and "
                      "attach_status must be 'attached' to detach. (HTTP 400)")
    volume['status'] = 'detaching'
    later('volume', cinder.detach, volume, server)
