"""What each of Octavia's objects accepts, and how it joins its parents."""
from ipaddress import ip_network

from . import neutron
from .errors import Malformed, Refusal
from .schema import ADDRESS, CIDR, NULL, UUID, between, text
from .world import drop, every, find, world

TITLES = {'loadbalancers': 'Load Balancer', 'listeners': 'Listener', 'pools': 'Pool', 'members': 'Member', 'healthmonitors': 'Health Monitor'}
PORT, SECONDS, TIMEOUT = between(1, 65535), between(0, 2 ** 31), between(0, 2 ** 31)
COMMON = {'name': text(), 'admin_state_up': bool, 'tags': [text()]}
HTTP_CHECK = {'http_method': 'GET', 'url_path': '/', 'expected_codes': '200'}
MUTABLE = {
    'loadbalancers': COMMON | {'description': text()},
    'listeners': COMMON | {'description': text(), 'allowed_cidrs': ([CIDR], NULL), 'connection_limit': between(-1, 2 ** 31), 'default_pool_id': (UUID, NULL),
                           'timeout_client_data': TIMEOUT, 'timeout_member_data': TIMEOUT, 'timeout_member_connect': TIMEOUT},
    'pools': COMMON | {'description': text(), 'lb_algorithm': {'ROUND_ROBIN', 'LEAST_CONNECTIONS', 'SOURCE_IP', 'SOURCE_IP_PORT'}},
    'members': COMMON | {'weight': between(0, 256), 'backup': bool, 'monitor_port': (PORT, NULL), 'monitor_address': (ADDRESS, NULL)},
    'healthmonitors': COMMON | {'delay': SECONDS, 'timeout': SECONDS, 'max_retries': between(1, 10), 'max_retries_down': between(1, 10)}
    | dict.fromkeys(HTTP_CHECK, str)}
FIXED = {
    'loadbalancers': {'vip_subnet_id': UUID, 'vip_network_id': UUID, 'vip_port_id': UUID, 'vip_address': ADDRESS, 'provider': text(64), 'flavor_id': UUID,
                      'availability_zone': text()},
    'listeners': {'loadbalancer_id': UUID, 'protocol': {'TCP', 'UDP', 'SCTP', 'HTTP', 'HTTPS'}, 'protocol_port': PORT},
    'pools': {'loadbalancer_id': UUID, 'listener_id': UUID, 'protocol': {'TCP', 'UDP', 'SCTP', 'HTTP', 'HTTPS', 'PROXY', 'PROXYV2'}},
    'members': {'address': ADDRESS, 'protocol_port': PORT, 'subnet_id': UUID},
    'healthmonitors': {'pool_id': UUID, 'type': {'TCP', 'HTTP', 'HTTPS', 'PING', 'TLS-HELLO', 'UDP-CONNECT', 'SCTP'}}}
REQUIRED = {'loadbalancers': (), 'listeners': ('loadbalancer_id', 'protocol', 'protocol_port'), 'pools': ('protocol', 'lb_algorithm'),
            'members': ('address', 'protocol_port'), 'healthmonitors': ('pool_id', 'type', 'delay', 'timeout', 'max_retries')}


def get(collection, key):
    if not (item := find(collection, key)):
        raise Refusal(404, f'{TITLES[collection]} {key} not found.')
    return item


def link(item):
    return {'id': item['id']}


def balancer_of(item):
    if 'vip_address' in item:
        return item
    return get('loadbalancers', item['loadbalancers'][0]['id']) if 'loadbalancers' in item else balancer_of(get('pools', item['pool_id']))


def mutable(item):
    balancer = balancer_of(item)
    if balancer['provisioning_status'] != 'ACTIVE':
        raise Refusal(409, f"Load Balancer {balancer['id']} is immutable and cannot be updated.")
    return balancer


def existing(collection, key):
    if not (item := find(collection, key)):
        raise Refusal(400, f'{collection[:-1].title()} {key} not found.')
    return item


def create_balancer(balancer):
    if balancer.setdefault('provider', world.settings['provider']) not in (world.settings['provider'], 'octavia'):
        raise Refusal(400, f"Provider '{balancer['provider']}' is not enabled.")
    if balancer.get('flavor_id') or balancer.get('availability_zone'):
        raise Refusal(400, 'Validation failure: Invalid flavor_id or availability zone.')
    if 'vip_port_id' in balancer:
        port = existing('ports', balancer['vip_port_id'])
    elif balancer.keys() & {'vip_subnet_id', 'vip_network_id'}:
        network = existing('subnets', balancer['vip_subnet_id'])['network_id'] if 'vip_subnet_id' in balancer else balancer['vip_network_id']
        fixed = {name: balancer[given] for name, given in (('subnet_id', 'vip_subnet_id'), ('ip_address', 'vip_address')) if given in balancer}
        neutron.check_quota('ports')
        port = neutron.make('ports', {'network_id': existing('networks', network)['id'], 'fixed_ips': [fixed], 'name': 'octavia-lb-' + balancer['id'],
                                      'device_owner': 'Octavia', 'device_id': 'lb-' + balancer['id'], 'admin_state_up': False, 'security_groups': []})
    else:
        raise Malformed('Validation failure: VIP must contain one of: vip_port_id, vip_network_id, vip_subnet_id.')
    balancer.update(vip_port_id=port['id'], vip_network_id=port['network_id'], vip_subnet_id=port['fixed_ips'][0]['subnet_id'],
                    vip_address=port['fixed_ips'][0]['ip_address'], listeners=[], pools=[], flavor_id=None, availability_zone=None)


def normalise_cidrs(listener):
    blocks = [ip_network(block, strict=False) for block in listener.get('allowed_cidrs') or ()]
    if any(block.version != 4 for block in blocks):
        raise Refusal(400, 'Validation failure: A CIDR is not compatible with the IP version of the VIP.')
    listener['allowed_cidrs'] = sorted({str(block) for block in blocks}) or None


def unsupported(balancer, what):
    return Refusal(501, f"Provider '{balancer['provider']}' does not support a requested option: it does not support {what}.")


def create_listener(listener):
    balancer = mutable(get('loadbalancers', listener.pop('loadbalancer_id')))
    if every('listeners', loadbalancers=[link(balancer)], protocol_port=listener['protocol_port'], protocol=listener['protocol']):
        raise Refusal(409, f"Another Listener on this Load Balancer is already using protocol {listener['protocol']} and port {listener['protocol_port']}")
    normalise_cidrs(listener)
    if listener['allowed_cidrs'] and balancer['provider'] == 'ovn':
        raise unsupported(balancer, 'allowed_cidrs option')
    if listener.setdefault('default_pool_id', None):
        get('pools', listener['default_pool_id'])['listeners'].append(link(listener))
    defaults = {'connection_limit': -1, 'timeout_client_data': 50000, 'timeout_member_data': 50000, 'timeout_member_connect': 5000}
    listener.update(defaults | listener | {'loadbalancers': [link(balancer)]})
    balancer['listeners'].append(link(listener))


def create_pool(pool):
    if not pool.keys() & {'listener_id', 'loadbalancer_id'}:
        raise Malformed('Validation failure: Must provide at least one of: loadbalancer_id, listener_id')
    listener = get('listeners', pool.pop('listener_id')) if 'listener_id' in pool else None
    balancer = mutable(listener or get('loadbalancers', pool['loadbalancer_id']))
    if (pool['lb_algorithm'] == 'SOURCE_IP_PORT') != (balancer['provider'] == 'ovn'):
        raise unsupported(balancer, pool['lb_algorithm'] + ' algorithm')
    if listener:
        if listener['default_pool_id']:
            raise Refusal(409, 'Only one default pool can be associated with this listener.')
        listener['default_pool_id'] = pool['id']
    pool.pop('loadbalancer_id', None)
    pool.update(loadbalancers=[link(balancer)], listeners=[link(listener)] if listener else [], members=[], healthmonitor_id=None, session_persistence=None)
    balancer['pools'].append(link(pool))


def create_member(member):
    pool = get('pools', member['pool_id'])
    mutable(pool)
    if member.get('subnet_id'):
        existing('subnets', member['subnet_id'])
    if every('members', pool_id=pool['id'], address=member['address'], protocol_port=member['protocol_port']):
        raise Refusal(409, f"Duplicate member with ip_address {member['address']} and protocol_port {member['protocol_port']}.")
    member.update({'weight': 1, 'backup': False, 'subnet_id': None, 'monitor_port': None, 'monitor_address': None} | member)
    pool['members'].append(link(member))


def create_monitor(monitor):
    pool, speaks_http = get('pools', monitor['pool_id']), monitor['type'] in ('HTTP', 'HTTPS')
    mutable(pool)
    if pool['healthmonitor_id']:
        raise Refusal(409, 'This pool already has a health monitor')
    if not speaks_http and (wrong := monitor.keys() & HTTP_CHECK):
        raise Malformed(f"{min(wrong)} is not a valid option for health monitors of type {monitor['type']}")
    monitor.update((HTTP_CHECK if speaks_http else dict.fromkeys(HTTP_CHECK)) | {'max_retries_down': 3, 'pools': [link(pool)]} | monitor)
    pool['healthmonitor_id'] = monitor['id']


CREATE = {'loadbalancers': create_balancer, 'listeners': create_listener, 'pools': create_pool, 'members': create_member, 'healthmonitors': create_monitor}


def remove(collection, item):
    """Takes the object's children along, and clears every reference to it."""
    for kind in ('listeners', 'pools'):
        for child in every(kind, loadbalancers=[link(item)]):
            remove(kind, child)
    for kind in ('members', 'healthmonitors'):
        for child in every(kind, pool_id=item['id']):
            remove(kind, child)
    for port in every('ports', device_id='lb-' + item['id']):
        neutron.remove('ports', port)
    drop(collection, item['id'])
    for other in (other for kind in TITLES for other in every(kind)):
        if link(item) in other.get(collection, ()):
            other[collection].remove(link(item))
        other.update({name: None for name in ('default_pool_id', 'healthmonitor_id') if other.get(name) == item['id']})
