"""Security groups and their rules."""
from ipaddress import ip_network

from .errors import Malformed, Refusal
from .neutron import KINDS, Kind, get, make
from .schema import CIDR, NULL, UUID, between, text
from .world import add, drop, every, find

PROTOCOLS = {'icmp': 1, 'igmp': 2, 'ipip': 4, 'tcp': 6, 'egp': 8, 'udp': 17, 'dccp': 33, 'ipv6-encap': 41, 'rsvp': 46, 'gre': 47, 'esp': 50, 'ah': 51,
             'icmpv6': 58, 'ipv6-icmp': 58, 'ospf': 89, 'vrrp': 112, 'sctp': 132, 'udplite': 136}
WITH_PORTS, ICMP = (6, 17, 33, 132, 136), (1, 58)


def create_group(group, given):
    if given.get('name') == 'default' and every('security-groups', name='default'):
        raise Refusal(409, 'Default security group already exists.', 'SecurityGroupDefaultAlreadyExists')
    add('security-groups', group).update({'name': '', 'stateful': True, 'shared': False, 'security_group_rules': []} | given)
    for family in ('IPv4', 'IPv6'):
        make('security-group-rules', {'security_group_id': group['id'], 'direction': 'egress', 'ethertype': family, 'description': None})


def release_group(group):
    if group['name'] == 'default':
        raise Refusal(409, 'Insufficient rights for removing default security group.', 'SecurityGroupCannotRemoveDefault')
    if any(group['id'] in port['security_groups'] for port in every('ports')):
        raise Refusal(409, f"Security Group {group['id']} in use.", 'SecurityGroupInUse')
    for rule in every('security-group-rules'):
        if group['id'] in (rule['security_group_id'], rule['remote_group_id']):
            release_rule(rule)
            drop('security-group-rules', rule['id'])


def protocol_number(rule):
    return rule['protocol'] and (PROTOCOLS.get(rule['protocol']) or int(rule['protocol']))


def meaning(rule):
    prefix = None if rule['remote_ip_prefix'] in ('0.0.0.0/0', '::/0') else rule['remote_ip_prefix']
    return protocol_number(rule), prefix, *(rule[name] for name in ('direction', 'ethertype', 'port_range_min', 'port_range_max', 'remote_group_id'))


def check_ports(rule):
    low, high, protocol = rule['port_range_min'], rule['port_range_max'], protocol_number(rule)
    if low is None and high is None:
        return
    if protocol is None:
        raise Malformed('Must also specify protocol if port range is given.', kind='SecurityGroupProtocolRequiredWithPorts')
    if protocol in ICMP:
        if low is None or max(low, high or 0) > 255:
            raise Malformed('Invalid value for ICMP type or code. It must be 0 to 255.', kind='SecurityGroupInvalidIcmpValue')
    elif protocol not in WITH_PORTS:
        raise Malformed(f"Port cannot be specified for protocol {rule['protocol']}.", kind='SecurityGroupInvalidProtocolForPort')
    elif not low or not high or low > high:
        raise Malformed('For TCP/UDP protocols, port_range_min must be <= port_range_max, and neither 0', kind='SecurityGroupInvalidPortRange')
    elif (low, high) == (1, 65535):
        rule.update(port_range_min=None, port_range_max=None)


def create_rule(rule, given):
    group = get('security-groups', given['security_group_id'])
    rule.update({'ethertype': 'IPv4'} | dict.fromkeys(('protocol', 'port_range_min', 'port_range_max', 'remote_ip_prefix', 'remote_group_id')) | given)
    for name, convert in (('protocol', str), ('port_range_min', int), ('port_range_max', int)):
        rule[name] = None if rule[name] is None else convert(rule[name])
    del rule['tags']
    if rule['ethertype'] == 'IPv6' and rule['protocol'] in ('icmp', 'icmpv6'):
        rule['protocol'] = 'ipv6-icmp'
    check_ports(rule)
    if rule['remote_ip_prefix']:
        if rule['remote_group_id']:
            raise Malformed('Only remote_ip_prefix or remote_group_id may be provided.', kind='SecurityGroupMultipleRemoteEntites')
        block = ip_network(rule['remote_ip_prefix'], strict=False)
        if f'IPv{block.version}' != rule['ethertype']:
            raise Malformed(f"Conflicting value ethertype {rule['ethertype']} for CIDR {block}", kind='SecurityGroupRuleParameterConflict')
        if '/' not in rule['remote_ip_prefix']:
            rule['remote_ip_prefix'] = str(block)
    if rule['remote_group_id']:
        get('security-groups', rule['remote_group_id'])
    for other in group['security_group_rules']:
        if meaning(other) == meaning(rule):
            raise Refusal(409, f"Security group rule already exists. Rule id is {other['id']}.", 'SecurityGroupRuleExists')
    group['security_group_rules'].append(rule)


def release_rule(rule):
    find('security-groups', rule['security_group_id'])['security_group_rules'].remove(rule)


PORT = (between(0, 65535), NULL)
KINDS['security-groups'] = Kind('Security group', {'name': text(), 'stateful': bool}, {}, (), ('shared',), create_group, release=release_group)
KINDS['security-group-rules'] = Kind(
    'Security group rule', {},
    {'security_group_id': UUID, 'direction': {'ingress', 'egress'}, 'ethertype': {'IPv4', 'IPv6'}, 'protocol': (set(PROTOCOLS), between(0, 255), NULL),
     'port_range_min': PORT, 'port_range_max': PORT, 'remote_ip_prefix': (CIDR, NULL), 'remote_group_id': (UUID, NULL)},
    ('security_group_id', 'direction'), (), create_rule, release=release_rule)
