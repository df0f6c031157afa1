"""Networks and subnets."""
from ipaddress import ip_address, ip_network

from .errors import Malformed, Refusal
from .neutron import KINDS, Kind, make, owned
from .ports import on_subnet
from .schema import ADDRESS, CIDR, NULL, UUID, between, text
from .world import PROJECT, drop, every, find

DHCP = 'network:dhcp'


def create_network(network, given):
    network.update({'name': '', 'admin_state_up': True, 'status': 'ACTIVE', 'subnets': [], 'shared': False, 'router:external': False, 'mtu': 1450,
                    'port_security_enabled': True, 'availability_zone_hints': [], 'availability_zones': []} | given)


def release_network(network):
    ports = every('ports', network_id=network['id'])
    if any(port['device_owner'] != DHCP for port in ports):
        raise Refusal(409, f"Unable to complete operation on network {network['id']}. There are one or more ports still in use on the network.",
                      'NetworkInUse')
    for port in ports:
        drop('ports', port['id'])
    for key in network['subnets']:
        drop('subnets', key)


def create_subnet(subnet, given):
    network = (owned if subnet['project_id'] == PROJECT else find)('networks', given['network_id'])
    block = ip_network(given['cidr'], strict=False)
    if block.version != int(given['ip_version']) or block.num_addresses < 4:
        raise Malformed(f'Invalid input for operation: {block} does not suit the ip_version, or is too small.', kind='InvalidInput')
    if any(block.overlaps(ip_network(other['cidr'])) for other in every('subnets', network_id=network['id'])):
        raise Refusal(400, f"Invalid input for operation: Requested subnet with cidr: {block} for network: {network['id']} overlaps with another subnet.",
                      'InvalidInput')
    first = block[1] if given.get('gateway_ip', '') is None else block[2]
    subnet.update({'name': '', 'enable_dhcp': True, 'gateway_ip': str(block[1]), 'dns_nameservers': [], 'host_routes': [], 'subnetpool_id': None,
                   'ipv6_ra_mode': None, 'ipv6_address_mode': None, 'allocation_pools': [{'start': str(first), 'end': str(block[-2])}]}
                  | given | {'cidr': str(block), 'ip_version': block.version})
    if any(ip_address(end) not in block for pool in subnet['allocation_pools'] for end in pool.values()):
        raise Malformed(f'An allocation pool spans beyond the subnet cidr {block}.', kind='OutOfBoundsAllocationPool')
    network['subnets'].append(subnet['id'])
    if subnet['enable_dhcp']:
        port = make('ports', {'network_id': network['id'], 'device_owner': DHCP, 'device_id': 'dhcp-' + network['id'], 'fixed_ips': []})
        port.update(status='ACTIVE', fixed_ips=[{'subnet_id': subnet['id'], 'ip_address': subnet['allocation_pools'][0]['start']}])


def release_subnet(subnet):
    ports = on_subnet(subnet['id'])
    if any(port['device_owner'] != DHCP for port in ports):
        raise Refusal(409, f"Unable to complete operation on subnet {subnet['id']}: One or more ports have an IP allocation from this subnet.",
                      'SubnetInUse')
    for port in ports:
        drop('ports', port['id'])
    find('networks', subnet['network_id'])['subnets'].remove(subnet['id'])


MODE = {'slaac', 'dhcpv6-stateful', 'dhcpv6-stateless'}
KINDS['networks'] = Kind('Network', {'name': text(), 'admin_state_up': bool, 'port_security_enabled': bool, 'mtu': between(68, 1450)},
                         {'availability_zone_hints': [str]}, (), ('status', 'shared', 'router:external'), create_network, release=release_network)
KINDS['subnets'] = Kind('Subnet', {'name': text(), 'enable_dhcp': bool, 'gateway_ip': (ADDRESS, NULL), 'dns_nameservers': [ADDRESS],
                                   'host_routes': [{'destination': CIDR, 'nexthop': ADDRESS}], 'allocation_pools': [{'start': ADDRESS, 'end': ADDRESS}]},
                        {'network_id': UUID, 'cidr': CIDR, 'ip_version': (between(4, 4), between(6, 6)), 'ipv6_ra_mode': MODE, 'ipv6_address_mode': MODE},
                        ('network_id', 'cidr', 'ip_version'), ('shared', 'subnetpool_id'), create_subnet, release=release_subnet)
