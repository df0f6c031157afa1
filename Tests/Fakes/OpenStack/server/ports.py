"""Ports and their addresses."""
import secrets
from ipaddress import ip_address, ip_network

from .errors import Refusal
from .neutron import KINDS, Kind, get, owned
from .schema import ADDRESS, CIDR, UUID, matching, text
from .world import PROJECT, every, find

INTERFACE = 'network:router_interface'
MAC = matching(r'[0-9a-f]{2}(:[0-9a-f]{2}){5}')


def on_subnet(key):
    return [port for port in every('ports') if any(fixed['subnet_id'] == key for fixed in port['fixed_ips'])]


def allocate(network, wanted, port, taken):
    address = wanted.get('ip_address')
    subnets = [subnet for subnet in every('subnets', network_id=network['id'])
               if wanted.get('subnet_id') in (None, subnet['id']) and (not address or ip_address(address) in ip_network(subnet['cidr']))]
    if not subnets:
        if 'subnet_id' in wanted:
            get('subnets', wanted['subnet_id'])
        raise Refusal(400, f"{wanted} is not valid for any of the subnets on network {network['id']}.", 'InvalidIpForNetwork')
    for subnet in subnets:
        used = {fixed['ip_address'] for other in on_subnet(subnet['id']) if other is not port for fixed in other['fixed_ips']} | taken
        if address in used:
            raise Refusal(409, f"IP address {address} already allocated in subnet {subnet['id']}", 'IpAddressAlreadyAllocated')
        free = (str(ip_address(number)) for pool in subnet['allocation_pools']
                for number in range(int(ip_address(pool['start'])), int(ip_address(pool['end'])) + 1) if str(ip_address(number)) not in used)
        if chosen := address or next(free, None):
            return {'subnet_id': subnet['id'], 'ip_address': chosen}
    raise Refusal(409, f"No more IP addresses available on network {network['id']}.", 'IpAddressGenerationFailure')


def update_port(port, given):
    changed = port | given
    for key in given.get('security_groups', ()):
        get('security-groups', key)
    if not changed['port_security_enabled'] and (changed['security_groups'] or changed['allowed_address_pairs']):
        raise Refusal(409, 'Port security must be enabled in order to have security groups or allowed address pairs on a port.',
                      'PortSecurityPortHasSecurityGroup')
    if 'fixed_ips' in given:
        changed['fixed_ips'] = []
        for wanted in given['fixed_ips']:
            taken = {fixed['ip_address'] for fixed in changed['fixed_ips']}
            changed['fixed_ips'].append(allocate(find('networks', port['network_id']), wanted, port, taken))
    changed['security_groups'] = sorted(set(changed['security_groups']))
    changed['allowed_address_pairs'] = [{'mac_address': changed['mac_address']} | pair for pair in changed['allowed_address_pairs']]
    port.update(changed)


def create_port(port, given):
    network = (owned if port['project_id'] == PROJECT else find)('networks', given['network_id'])
    secured = given.get('port_security_enabled', network['port_security_enabled'] and not given.get('device_owner', '').startswith('network:'))
    port.update({'name': '', 'network_id': network['id'], 'admin_state_up': True, 'status': 'DOWN', 'device_id': '', 'device_owner': '',
                 'mac_address': 'fa:16:3e:' + secrets.token_bytes(3).hex(':'), 'port_security_enabled': secured, 'allowed_address_pairs': [],
                 'security_groups': [group['id'] for group in every('security-groups', name='default') if secured], 'binding:vnic_type': 'normal',
                 'extra_dhcp_opts': []})
    update_port(port, {'fixed_ips': [{}] if network['subnets'] else []} | given | {'tags': []})


def release_port(port):
    if port['device_owner'] == INTERFACE and find('routers', port['device_id']):
        raise Refusal(409, f"Port {port['id']} cannot be deleted directly via the port API: has device owner {INTERFACE}.", 'ServicePortInUse')
    for address in every('floatingips', port_id=port['id']):
        address.update(port_id=None, fixed_ip_address=None, router_id=None, status='DOWN')


KINDS['ports'] = Kind('Port', {'name': text(), 'admin_state_up': bool, 'device_id': text(), 'device_owner': text(), 'port_security_enabled': bool,
                               'fixed_ips': [{'subnet_id': UUID, 'ip_address': ADDRESS}], 'security_groups': [UUID], 'binding:vnic_type': str,
                               'allowed_address_pairs': [{'ip_address': CIDR, 'mac_address': MAC}]},
                      {'network_id': UUID, 'mac_address': MAC, 'tags': [text()]}, ('network_id',), ('status',), create_port, update_port, release_port)
