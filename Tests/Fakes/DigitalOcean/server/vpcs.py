"""VPCs, their members, and addresses."""
import itertools
from ipaddress import IPv4Network

from . import catalogue
from .calls import page, readable, route
from .errors import Failure, require
from .world import add, every, find, lookup, new_uuid, now, world

PRIVATE = [IPv4Network(text) for text in ('10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16')]
RESERVED = [IPv4Network(text) for text in ('10.229.0.0/16', '10.244.0.0/16', '10.245.0.0/16', '10.246.0.0/24')]
PUBLIC = [f'{network}.{host}' for network in ('203.0.113', '198.51.100', '192.0.2') for host in range(2, 255)]
readable('vpcs', 'vpc_id')


def make(name, region, ip_range, description=''):
    key = new_uuid()
    return add('vpcs', {'id': key, 'urn': 'do:vpc:' + key, 'name': name, 'description': description, 'region': region,
                        'ip_range': str(ip_range), 'default': not default(region), 'created_at': now()})


def seed():
    make('default-nyc1', 'nyc1', '10.116.0.0/20')
    make('default-fra1', 'fra1', '10.114.0.0/20')


def default(region):
    return next((vpc for vpc in every('vpcs') if vpc['region'] == region and vpc['default']), None)


def overlapping(network):
    return next((vpc for vpc in every('vpcs') if network.overlaps(IPv4Network(vpc['ip_range']))), None)


def free_range():
    return next(network for network in IPv4Network('10.96.0.0/12').subnets(new_prefix=20) if not overlapping(network))


def checked_range(text):
    try:
        network = IPv4Network(text)
    except ValueError:
        raise Failure(422, 'ip_range is not a network in CIDR notation') from None
    require(16 <= network.prefixlen <= 28, 'ip_range may not be smaller than /28 nor larger than /16')
    require(any(map(network.subnet_of, PRIVATE)), 'ip_range must be a private range as defined in RFC1918')
    require(not any(map(network.overlaps, RESERVED)), 'This range overlaps with a range reserved for DigitalOcean internal use.')
    if other := overlapping(network):
        raise Failure(422, f"This range/size overlaps with another VPC network in your account: {other['name']} {other['ip_range']}")
    return network


def choose(key, region):
    """The VPC for a new member."""
    vpc = lookup('vpcs', key) if key else default(region) or make('default-' + region, region, free_range())
    require(vpc, 'Failed to resolve VPC', 404)
    require(vpc['region'] == region, 'The VPC is not in the same region as the resource.')
    return vpc


def free_address(vpc):
    """The lowest, from the range's third on, so the address of a deleted member is given out again."""
    taken = {lease['address'] for lease in world.leases.values()}
    hosts = map(str, itertools.islice(IPv4Network(vpc['ip_range']).hosts(), 1, None))
    address = next((host for host in hosts if host not in taken), None)
    require(address, 'The VPC has no free addresses.')
    return address


def public_address():
    world.public_addresses += 1
    return PUBLIC[(world.public_addresses - 1) % len(PUBLIC)]


def join(vpc, collection, item, address):
    urn = f"do:{collection[:-1].replace('_', '')}:{item['id']}"
    member = {'urn': urn, 'name': item['name'], 'created_at': item['created_at']}
    world.leases[f"{collection}/{item['id']}"] = {'vpc': vpc['id'], 'address': address, 'member': member}


def release(path):
    world.leases.pop(path, None)


def members(key):
    return [lease['member'] for lease in world.leases.values() if lease['vpc'] == key]


def check_name(name, own=None):
    require(all(vpc['name'] != name or vpc is own for vpc in every('vpcs')), 'A VPC with the same name already exists in your account.')


@route('POST', 'vpcs', 201)
def create(call):
    body = call.body
    catalogue.region(body['region'])
    check_name(body['name'])
    network = checked_range(body['ip_range']) if body.get('ip_range') else free_range()
    return {'vpc': make(body['name'], body['region'], network, body.get('description', ''))}


@route('PATCH', 'vpcs/{vpc_id}')
def patch(call, key):
    vpc = find('vpcs', key)
    check_name(call.body.get('name'), vpc)
    require(call.body.get('default', True) or not vpc['default'], 'The default VPC cannot be unset.')
    if call.body.get('default') and (before := default(vpc['region'])):
        before['default'] = False
    vpc |= {name: call.body[name] for name in ('name', 'description', 'default') if name in call.body}
    return {'vpc': vpc}


@route('PUT', 'vpcs/{vpc_id}')
def replace(call, key):
    call.body.setdefault('description', '')
    return patch(call, key)


@route('DELETE', 'vpcs/{vpc_id}', 204)
def delete(_, key):
    require(not find('vpcs', key)['default'], 'Can not delete default VPCs', 403)
    # The description says 403; pulumi/pulumi-digitalocean#753 shows 409.
    require(not members(key), 'Can not delete VPC with members', 409)
    del world.objects['vpcs/' + key]


@route('GET', 'vpcs/{vpc_id}/members')
def list_members(call, key):
    find('vpcs', key)
    prefix = 'do:' + call.query.get('resource_type', '').replace('_', '')
    return page(call, 'members', [member for member in members(key) if member['urn'].startswith(prefix)])
