"""Routers and floating addresses."""
from ipaddress import ip_network

from .errors import Malformed, Refusal
from .neutron import KINDS, Kind, get, make, owned
from .ports import INTERFACE, on_subnet
from .routes import route
from .schema import ADDRESS, CIDR, NULL, UUID, check, text
from .world import drop, every, find


def external(key):
    network = get('networks', key)
    if not network['router:external']:
        raise Refusal(400, f'Bad request: Network {key} is not a valid external network.', 'BadRequest')
    return network


def outer_port(network, owner, device):
    return make('ports', {'network_id': network['id'], 'device_owner': owner, 'device_id': device}, project='')


def drop_ports(owner, device):
    for port in every('ports', device_owner=owner, device_id=device):
        drop('ports', port['id'])


def gateway_network(router):
    return (router['external_gateway_info'] or {}).get('network_id')


def update_router(router, given):
    if 'enable_snat' in (given.get('external_gateway_info') or {}):
        raise Refusal(403, 'rule:create_router:external_gateway_info:enable_snat is disallowed by policy', 'PolicyNotAuthorized')
    wanted = gateway_network(router | given)
    network = wanted and external(wanted)
    if wanted != gateway_network(router):
        if every('floatingips', router_id=router['id']):
            raise Refusal(409, f"Gateway cannot be updated for router {router['id']}, since a gateway to external network is required by one or more "
                          'floating IPs.', 'RouterExternalGatewayInUseByFloatingIp')
        drop_ports('network:router_gateway', router['id'])
        router['external_gateway_info'] = network and {
            'network_id': wanted, 'enable_snat': True, 'external_fixed_ips': outer_port(network, 'network:router_gateway', router['id'])['fixed_ips']}
    router.update({name: value for name, value in given.items() if name != 'external_gateway_info'})


def create_router(router, given):
    router.update(name='', admin_state_up=True, status='ACTIVE', external_gateway_info=None, routes=[], availability_zone_hints=[])
    update_router(router, given)


def interfaces(router):
    return every('ports', device_owner=INTERFACE, device_id=router['id'])


def release_router(router):
    if interfaces(router):
        raise Refusal(409, f"Router {router['id']} still has ports", 'RouterInUse')
    drop_ports('network:router_gateway', router['id'])


def interface_request(request):
    if not check(request.body, {'subnet_id': UUID, 'port_id': UUID}):
        raise Malformed('Bad router request: Either subnet_id or port_id must be specified.', kind='BadRequest')
    return request.body


def interface_answer(router, port):
    subnet = port['fixed_ips'][0]['subnet_id']
    return {'id': router['id'], 'tenant_id': router['tenant_id'], 'port_id': port['id'], 'network_id': port['network_id'], 'subnet_id': subnet,
            'subnet_ids': [subnet]}


@route('PUT', '/network/v2.0/routers/*/add_router_interface')
def add_interface(request, key):
    given, router = interface_request(request), owned('routers', key)
    port = owned('ports', given['port_id']) if 'port_id' in given else None
    if port and port['device_id']:
        raise Refusal(409, f"Unable to complete operation on port {port['id']}. Port already has an attached device.", 'PortInUse')
    subnet = owned('subnets', port['fixed_ips'][0]['subnet_id'] if port else given['subnet_id'])
    for other in (find('subnets', joined['fixed_ips'][0]['subnet_id']) for joined in interfaces(router)):
        if other is subnet:
            raise Refusal(400, f"Bad router request: Router already has a port on subnet {subnet['id']}.", 'BadRequest')
        if ip_network(other['cidr']).overlaps(ip_network(subnet['cidr'])):
            raise Refusal(400, f"Bad router request: Cidr {subnet['cidr']} overlaps with cidr {other['cidr']} of subnet {other['id']}.", 'BadRequest')
    if not port and not subnet['gateway_ip']:
        raise Refusal(400, 'Bad router request: Subnet for router interface must have a gateway IP.', 'BadRequest')
    port = port or make('ports', {'network_id': subnet['network_id'], 'device_owner': INTERFACE,
                                  'fixed_ips': [{'subnet_id': subnet['id'], 'ip_address': subnet['gateway_ip']}]})
    port.update(device_owner=INTERFACE, device_id=key, status='ACTIVE')
    return interface_answer(router, port)


@route('PUT', '/network/v2.0/routers/*/remove_router_interface')
def remove_interface(request, key):
    given, router = interface_request(request), owned('routers', key)
    for port in interfaces(router):
        subnet = port['fixed_ips'][0]['subnet_id']
        if given.get('port_id', port['id']) == port['id'] and given.get('subnet_id', subnet) == subnet:
            if any(every('floatingips', router_id=key, port_id=other['id']) for other in on_subnet(subnet)):
                raise Refusal(409, f'Router interface for subnet {subnet} on router {key} cannot be deleted, as it is required by one or more '
                              'floating IPs.', 'RouterInterfaceInUseByFloatingIP')
            drop('ports', port['id'])
            return interface_answer(router, port)
    raise Refusal(404, f'Router {key} has no interface {given}', 'RouterInterfaceNotFound' + 'ForSubnet' * ('port_id' not in given))


def association(address, key):
    if not key:
        return {'port_id': None, 'fixed_ip_address': None, 'router_id': None, 'status': 'DOWN'}
    port, network = owned('ports', key), address['floating_network_id']
    if not port['fixed_ips']:
        raise Refusal(400, f'Bad floatingip request: Cannot add floating IP to port {key} that has no fixed IPv4 addresses.', 'BadRequest')
    fixed = port['fixed_ips'][0]
    routers = [router for router in every('routers')
               if gateway_network(router) == network and any(joined in on_subnet(fixed['subnet_id']) for joined in interfaces(router))]
    if not routers:
        raise Refusal(404, f"External network {network} is not reachable from subnet {fixed['subnet_id']}.  Therefore, cannot associate Port {key} "
                      'with a Floating IP.', 'ExternalGatewayForFloatingIPNotFound')
    if any(other is not address for other in every('floatingips', port_id=key)):
        raise Refusal(409, f"Cannot associate floating IP with port {key} using fixed IP {fixed['ip_address']}, as that fixed IP already has a "
                      f'floating IP on external network {network}.', 'FloatingIPPortAlreadyAssociated')
    return {'port_id': key, 'fixed_ip_address': fixed['ip_address'], 'router_id': routers[0]['id'], 'status': 'ACTIVE'}


def create_address(address, given):
    network = external(given['floating_network_id'])
    if 'floating_ip_address' in given:
        raise Refusal(403, '(rule:create_floatingip and rule:create_floatingip:floating_ip_address) is disallowed by policy', 'PolicyNotAuthorized')
    if given.get('subnet_id', network['subnets'][0]) not in network['subnets']:
        raise Refusal(404, f"Subnet {given['subnet_id']} could not be found.", 'SubnetNotFound')
    address['floating_network_id'] = network['id']
    address.update(association(address, given.get('port_id')))
    address['floating_ip_address'] = outer_port(network, 'network:floatingip', address['id'])['fixed_ips'][0]['ip_address']


def update_address(address, given):
    address.update(given | (association(address, given['port_id']) if 'port_id' in given else {}))


KINDS['routers'] = Kind('Router', {'name': text(), 'admin_state_up': bool, 'routes': [{'destination': CIDR, 'nexthop': ADDRESS}],
                                   'external_gateway_info': ({'network_id': UUID, 'enable_snat': bool}, NULL)},
                        {'availability_zone_hints': [str]}, (), ('status',), create_router, update_router, release_router)
KINDS['floatingips'] = Kind('Floating IP', {'port_id': (UUID, NULL), 'fixed_ip_address': (ADDRESS, NULL)},
                            {'floating_network_id': UUID, 'subnet_id': UUID, 'floating_ip_address': ADDRESS}, ('floating_network_id',),
                            ('status', 'router_id'), create_address, update_address, lambda address: drop_ports('network:floatingip', address['id']))
