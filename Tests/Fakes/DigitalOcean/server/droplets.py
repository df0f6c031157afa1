"""Droplets. One is `active` before the action that creates it ends, and is listed for a while after its deletion."""
import re
from ipaddress import IPv4Network

from . import actions, catalogue, keys, tags, vpcs
from .calls import page, route
from .errors import Failure, require
from .world import (
    POLLS,
    VIEWS,
    add,
    every,
    find,
    later,
    lookup,
    new_number,
    now,
    view,
    world,
)

MOST_VOLUMES = 15
POWER = {'power_off': 'off', 'shutdown': 'off', 'power_on': 'active', 'reboot': 'active', 'power_cycle': 'active'}


def volumes_of(key):
    return [volume for volume in every('volumes') if key in volume['droplet_ids']]


VIEWS['droplets'] = lambda droplet: {'volume_ids': [volume['id'] for volume in volumes_of(droplet['id'])]}


def shown(droplet):
    return {name: value for name, value in view('droplets', droplet).items() if name not in ('user_data', 'ssh_keys')}


def check(body, names, region):
    require(1 <= len(names) <= 10, 'Between 1 and 10 droplets can be created at a time.')
    require(all(re.fullmatch(r'[a-zA-Z0-9.-]{1,255}', name) for name in names), 'Only valid hostname characters are allowed. (a-z, A-Z, 0-9, . and -)')
    require(body['size'] in catalogue.SIZES, 'You specified an invalid size for Droplet creation.')
    require(body['size'] in region['sizes'], 'Size is not available in this region.')
    require(catalogue.image(body['image']), 'You specified an invalid image for Droplet creation.')
    require(len(body.get('user_data', '').encode()) <= 65536, 'User data is too large: it may not exceed 64 KiB.')
    require(body.get('public_networking', True) or not body.get('ipv6'), 'IPv6 requires public networking.')
    for key in body.get('ssh_keys', ()):
        require(keys.lookup(key), f'{key} are invalid key identifiers for Droplet creation.')
    volumes = [lookup('volumes', key) for key in body.get('volumes', ())]
    require(len(volumes) <= (MOST_VOLUMES if len(names) == 1 else 0), 'Too many volumes.')
    for volume in volumes:
        require(volume and volume['region']['slug'] == region['slug'], 'You specified an invalid volume for Droplet creation.')
        require(not volume['droplet_ids'] and not actions.busy('volumes/' + volume['id']), 'The volume is already attached to a Droplet.')
    require(len(every('droplets')) + len(names) <= world.settings['dropletLimit'], 'creating this/these droplet(s) will exceed your droplet limit')


def interfaces(vpc, private, public):
    network = IPv4Network(vpc['ip_range'])
    found = [{'ip_address': private, 'netmask': str(network.netmask), 'gateway': str(network[1]), 'type': 'private'}]
    if public:
        address = vpcs.public_address()
        found.append({'ip_address': address, 'netmask': '255.255.255.0', 'gateway': address.rpartition('.')[0] + '.1', 'type': 'public'})
    return found[::-1] if world.public_addresses % 2 else found  # the API promises no order


def activate(droplet, addresses):
    droplet |= {'status': 'active', 'networks': {'v4': addresses, 'v6': []}}


def launch(body, name, region):
    vpc, size = vpcs.choose(body.get('vpc_uuid'), region['slug']), dict(catalogue.SIZES[body['size']])
    address = vpcs.free_address(vpc)
    droplet = add('droplets', {
        'tags': tags.ensure(body.get('tags')), 'id': new_number(), 'name': name, 'status': 'new', 'locked': False, 'created_at': now(),
        'memory': size['memory'], 'vcpus': size['vcpus'], 'disk': size['disk'], 'size': size, 'size_slug': size['slug'],
        'image': catalogue.image(body['image']), 'kernel': None, 'region': region, 'vpc_uuid': vpc['id'], 'networks': {'v4': [], 'v6': []},
        'features': ['private_networking', *(feature for feature in ('backups', 'ipv6', 'monitoring') if body.get(feature))],
        'backup_ids': [], 'next_backup_window': None, 'snapshot_ids': [],
        'user_data': body.get('user_data', ''), 'ssh_keys': [keys.lookup(key)['id'] for key in body.get('ssh_keys', ())]})
    vpcs.join(vpc, 'droplets', droplet, address)
    failing = world.settings['failDroplets'] > 0
    if failing:
        world.settings['failDroplets'] -= 1
    else:
        later(activate, droplet, interfaces(vpc, address, body.get('public_networking', True)))
        for key in body.get('volumes', ()):
            find('volumes', key)['droplet_ids'] = [droplet['id']]
    return droplet, actions.start('create', region, [f"droplets/{droplet['id']}"], POLLS + 2, 'errored' if failing else 'completed')


@route('POST', 'droplets', 202)
def create(call):
    body = call.body
    names = body['names'] if 'names' in body else [body['name']]
    slug = body.get('region', 'fra1')
    region = catalogue.region(slug + '1' if slug.isalpha() else slug)
    check(body, names, region)
    made = [launch(body, name, dict(region)) for name in names]
    links = {'actions': [{'id': action['id'], 'rel': 'create', 'href': f"{call.origin}/v2/actions/{action['id']}"} for _, action in made]}
    droplets = [shown(droplet) for droplet, _ in made]
    return {'droplets': droplets, 'links': links} if 'names' in body else {'droplet': droplets[0], 'links': links}


@route('GET', 'droplets')
def list_droplets(call):
    query = call.query
    require('tag_name' not in query or not query.keys() & {'name', 'type'}, 'tag_name can not be combined with name or type')
    found = tags.carriers('droplets', query['tag_name']) if query.get('tag_name') else every('droplets')
    found = [item for item in found if query.get('name', item['name']).lower() == item['name'].lower() and query.get('type') != 'gpus']
    return page(call, 'droplets', [shown(item) for item in found])


@route('GET', 'droplets/{droplet_id}')
def get(_, key):
    return {'droplet': shown(find('droplets', key))}


def detach_volumes(key):
    for volume in volumes_of(key):
        volume['droplet_ids'] = []


def destroy(droplet):
    """Its volumes and its VPC notice last."""
    path = f"droplets/{droplet['id']}"
    actions.start('destroy', droplet['region'], [path])
    later(vanish, path)
    later(detach_volumes, droplet['id'], polls=POLLS + 2)
    later(vpcs.release, path, polls=POLLS + 2)


def vanish(path):
    world.objects.pop(path, None)


@route('DELETE', 'droplets/{droplet_id}', 204)
def delete(_, key):
    droplet = find('droplets', key)
    actions.require_idle('droplets/' + key)
    destroy(droplet)


@route('DELETE', 'droplets', 204)
def delete_by_tag(call):
    for droplet in tags.carriers('droplets', call.query['tag_name']):
        if not actions.busy(f"droplets/{droplet['id']}"):
            destroy(droplet)


def set_status(droplet, status):
    droplet['status'] = status


@route('POST', 'droplets/{droplet_id}/actions', 201)
def act(call, key):
    droplet, kind = find('droplets', key), call.body['type']
    if kind not in POWER:
        raise Failure(422, f'The fake does not have the action {kind}.', complaint=True)
    actions.require_idle('droplets/' + key)
    require(droplet['status'] != 'new', 'Droplet is not ready.')
    later(set_status, droplet, POWER[kind])
    return {'action': actions.start(kind, droplet['region'], ['droplets/' + key])}
