"""The creation of servers."""
import base64
import re
import secrets

from . import cinder, neutron
from .errors import Malformed, Refusal
from .nova import ROOT, get, since, usage
from .routes import route
from .schema import (
    ADDRESS,
    NULL,
    UUID,
    between,
    check,
    mapping,
    matching,
    parsed_by,
    text,
)
from .world import (
    PROJECT,
    USER,
    ZONES,
    add,
    every,
    exceeds,
    find,
    later,
    new_id,
    now,
    world,
)

METADATA = mapping(matching(r'[a-zA-Z0-9-_:. ]{1,255}'), text())
TAG = matching(r'[^,/]{1,60}')
NAME = matching(r'\S(.{0,253}\S)?')
FLAG = (bool, {'True', 'true', 'False', 'false'})
BASE64 = parsed_by(lambda value: base64.b64decode(value, validate=True))
DISK = {'boot_index': (between(-1, 255), NULL), 'uuid': text(255, 1), 'source_type': {'image', 'volume', 'blank'}, 'destination_type': {'volume', 'local'},
        'volume_size': between(1, 2 ** 31), 'delete_on_termination': FLAG, 'device_name': str, 'disk_bus': str, 'device_type': str}


def tag_list(value):
    return isinstance(value, list) and len(value) <= 50 and all(map(TAG, value))


def read(request):
    hints = {'group': UUID, 'different_host': [UUID], 'same_host': [UUID]}
    body = check(request.body, {'server': dict, 'os:scheduler_hints': hints, 'OS-SCH-HNT:scheduler_hints': hints}, ['server'])
    shapes = {'name': NAME, 'flavorRef': (text(255, 1), int), 'imageRef': (UUID, {''}), 'key_name': NAME, 'availability_zone': NAME, 'metadata': METADATA,
              'networks': ([{'port': UUID, 'uuid': UUID, 'fixed_ip': ADDRESS}], {'none'}), 'config_drive': FLAG, 'security_groups': [{'name': NAME}],
              'user_data': lambda value: text(65535)(value) and BASE64(value), 'min_count': between(1, 1), 'max_count': between(1, 1),
              'block_device_mapping_v2': [DISK | since(request, 67, {'volume_type': (text(), NULL)})]}
    shapes |= since(request, 19, {'description': (text(), NULL)}) | since(request, 52, {'tags': tag_list}) | since(request, 90, {'hostname': text(63, 2)})
    given = check(body['server'], shapes, ['name', 'flavorRef', *since(request, 37, ['networks'])])
    return given, (body.get('os:scheduler_hints') or body.get('OS-SCH-HNT:scheduler_hints') or {}).get('group')


def is_true(flag):
    return str(flag).lower() == 'true'


def check_disks(given):
    disks = given.get('block_device_mapping_v2', [])
    boot = [disk for disk in disks if str(disk.get('boot_index')) == '0']
    if not given.get('imageRef') and not boot:
        raise Malformed('Block Device Mapping is Invalid: Boot sequence for the instance and image/block device mapping combination is not valid.'
                        if disks else 'Missing imageRef attribute')
    for image in [given.get('imageRef'), *(disk.get('uuid', '?') for disk in disks if disk.get('source_type') == 'image')]:
        if image and not find('images', image):
            raise Refusal(400, f'Image {image} could not be found.')
    for disk in disks:
        if disk.get('source_type') == 'volume':
            if (find('volumes', disk.get('uuid')) or {}).get('status') != 'available':
                raise Refusal(400, f"Block Device Mapping is Invalid: failed to get volume {disk.get('uuid')}.")
        elif disk.get('destination_type') == 'volume' and 'volume_size' not in disk:
            raise Malformed("Images with destination_type 'volume' need to have a non-zero size specified")
        if disk.get('volume_type') and disk['volume_type'] not in cinder.TYPES:
            raise Refusal(400, f"Volume type {disk['volume_type']} could not be found.")
    return [disk for disk in disks if disk.get('destination_type') == 'volume'], any(disk.get('destination_type') == 'volume' for disk in boot)


def check_networks(wanted):
    for network in wanted:
        if 'port' not in network:
            if not find('networks', network.get('uuid')):
                raise Refusal(400, f"Network {network.get('uuid')} could not be found.")
        elif not (port := find('ports', network['port'])):
            raise Refusal(400, f"Port id {network['port']} could not be found.")
        elif port['device_id']:
            raise Refusal(409, f"Port {port['id']} is still in use.")
        elif not port['fixed_ips']:
            raise Refusal(400, f"Port {port['id']} requires a FixedIP in order to be used.")


def check_quotas(flavor, group):
    for name, more in (('instances', 1), ('cores', flavor['vcpus']), ('ram', flavor['ram'])):
        if exceeds(name, usage()[name] + more):
            raise Refusal(403, f"Quota exceeded for {name}: Requested {more}, but already used {usage()[name]} of {world.settings['quotas'][name]} {name}")
    if group and exceeds('server-group-members', len(group['members']) + 1):
        raise Refusal(403, 'Quota exceeded, too many servers in group')


def hostname(name):
    return re.sub(r'[^\w-]', '', re.sub(r'[ _.]', '-', name)).lower()[:63].strip('-')


@route('POST', ROOT + '/servers', 202)
def create(request):
    given, group = read(request)
    flavor, group = get('flavors', given['flavorRef'], 400), group and get('server-groups', group, 400)
    disks, from_volume = check_disks(given)
    networks = [] if given.get('networks') == 'none' else given.get('networks', [])
    check_networks(networks)
    if 'key_name' in given and not find('keypairs', given['key_name']):
        raise Refusal(400, 'Invalid key_name provided.')
    if given.get('availability_zone', 'nova') not in ZONES:
        raise Refusal(400, 'The requested availability zone is not available')
    if len(given.get('metadata', ())) > 128:
        raise Refusal(403, 'Maximum number of metadata items exceeds 128')
    check_quotas(flavor, group)
    server = add('servers', {
        'id': new_id(), 'name': given['name'], 'description': given.get('description'), 'status': 'BUILD', 'tenant_id': PROJECT, 'user_id': USER,
        'metadata': given.get('metadata', {}), 'tags': sorted(set(given.get('tags', ()))), 'hostId': '', 'created': now(), 'updated': now(),
        'image': '' if from_volume else {'id': given.get('imageRef')}, 'key_name': given.get('key_name'), 'locked': False, 'links': [],
        'flavor': {'original_name': flavor['name'], 'vcpus': flavor['vcpus'], 'ram': flavor['ram'], 'disk': flavor['disk'], 'ephemeral': 0, 'swap': 0,
                   'extra_specs': {}},
        'config_drive': 'True' if is_true(given.get('config_drive')) else '', 'user_data': given.get('user_data'),
        'OS-EXT-SRV-ATTR:hostname': given.get('hostname') or hostname(given['name']), 'OS-EXT-AZ:availability_zone': given.get('availability_zone', 'nova'),
        'OS-EXT-STS:vm_state': 'building', 'OS-EXT-STS:task_state': 'scheduling', 'OS-EXT-STS:power_state': 0,
        'os-extended-volumes:volumes_attached': []})
    if group:
        group['members'].append(server['id'])
    if world.settings['failServers'] > 0:
        world.settings['failServers'] -= 1
        later('compute', fail, server, 'No valid host was found. There are not enough hosts available.')
    else:
        later('compute', boot, server, networks, disks, given.get('security_groups'))
    return {'server': {'id': server['id'], 'links': [], 'OS-DCF:diskConfig': 'MANUAL', 'adminPass': secrets.token_urlsafe(9),
                       'security_groups': given.get('security_groups', [{'name': 'default'}])}}


def is_building(server):
    return find('servers', server['id']) and server['status'] == 'BUILD' and server['OS-EXT-STS:task_state'] != 'deleting'


def fail(server, message):
    if is_building(server):
        server.update({'status': 'ERROR', 'OS-EXT-STS:vm_state': 'error', 'OS-EXT-STS:task_state': None,
                       'fault': {'code': 500, 'message': message, 'created': now()}})


def own_port(network, groups):
    neutron.check_quota('ports')
    given = {'network_id': network['uuid']} | ({'fixed_ips': [{'ip_address': network['fixed_ip']}]} if 'fixed_ip' in network else {})
    if groups:
        given['security_groups'] = [group['id'] for group in every('security-groups') if {'name': group['name']} in groups or {'name': group['id']} in groups]
    port = neutron.make('ports', given)
    world.novas_ports.add(port['id'])
    return port


def boot(server, networks, disks, groups):
    if not is_building(server):
        return
    zone = server['OS-EXT-AZ:availability_zone']
    try:
        check_networks(networks)
        for network in networks:
            port = find('ports', network['port']) if 'port' in network else own_port(network, groups)
            port.update(device_id=server['id'], device_owner='compute:' + zone, status='ACTIVE')
        for disk in sorted(disks, key=lambda disk: str(disk.get('boot_index')) != '0'):
            if disk.get('source_type') == 'volume':
                volume = cinder.get(disk['uuid'])
            else:
                volume = cinder.make({'size': disk['volume_size'], 'name': '', 'volume_type': disk.get('volume_type'), 'imageRef': disk.get('uuid')})
            cinder.reserve(volume, server, is_true(disk.get('delete_on_termination')))
            cinder.connect(volume, server)
    except Refusal as refusal:
        return fail(server, f"Build of instance {server['id']} aborted: {refusal.message}")
    server.update({'status': 'ACTIVE', 'OS-EXT-STS:vm_state': 'active', 'OS-EXT-STS:task_state': None, 'OS-EXT-STS:power_state': 1, 'updated': now(),
                   'hostId': secrets.token_hex(28)})
