"""Networks, subnetworks, firewall rules and routers."""
import re
from functools import partial

from . import kinds
from .addresses import parse_range
from .errors import Failure, check, required
from .kinds import Kind, action, defaults, note
from .labels import check_name
from .links import PREFIX, REGIONS, every, name_of, path_of, project_of, refer, scope_of
from .world import below, world


def network_of(path, item, old):
    text = item.get('network', 'global/networks/default')
    return text if old and text == old.get('network') else refer(path, text, 'networks', 'network')


class Networks(Kind):
    collection, noun = 'networks', 'network'
    used_by = ('subnetworks', 'firewalls', 'routers', 'instances', 'forwardingRules', 'backendServices')
    changeable = ('routingConfig', 'mtu', 'networkFirewallPolicyEnforcementOrder', 'enableUlaInternalIpv6')

    def prepare(self, path, item, old):
        check(old or 'autoCreateSubnetworks' in item, 'autoCreateSubnetworks', '', 'Creation of legacy mode networks is deprecated.')
        check(1300 <= item.get('mtu', 1460) <= 8896, 'mtu', item.get('mtu'), 'Must be between 1300 and 8896.')
        defaults(item, routingConfig={}, networkFirewallPolicyEnforcementOrder='AFTER_CLASSIC_FIREWALL')
        defaults(item['routingConfig'], routingMode='REGIONAL')

    def inserted(self, path, item):
        for index, region in enumerate(REGIONS if item['autoCreateSubnetworks'] else ()):
            subnetwork = f'projects/{project_of(path)}/regions/{region}/subnetworks/{name_of(path)}'
            kinds.store(subnetwork, kinds.build(subnetwork, {'network': path, 'ipCidrRange': f'10.{128 + 2 * index}.0.0/20'}))

    def removed(self, path, item):
        for url in item.get('subnetworks', ()):
            kinds.remove(path_of(url))


def ranges_of(subnetwork):
    return [entry['ipCidrRange'] for entry in (subnetwork, *subnetwork.get('secondaryIpRanges', ())) if 'ipCidrRange' in entry]


def check_ranges(path, item):
    taken = [(parse_range('ipCidrRange', text), other) for other, subnetwork in every('subnetworks').items()
             if other != path and subnetwork.get('network') == item['network'] for text in ranges_of(subnetwork)]
    for text in ranges_of(item):
        block = parse_range('ipCidrRange', text)
        check(block.version == 4 and 4 <= block.prefixlen <= 29, 'ipCidrRange', text, 'Must be an IPv4 range from /4 to /29.')
        for other, owner in taken:
            if block.overlaps(other):
                message = f"Invalid IPCidrRange: {text} conflicts with existing subnetwork '{name_of(owner)}' in region '{owner.split('/')[3]}'."
                raise Failure(400, 'invalidUsage', message, late=True)
        taken.append((block, path))


class Subnetworks(Kind):
    collection, noun = 'subnetworks', 'subnetwork'
    used_by = ('instances', 'addresses', 'forwardingRules', 'routers')
    changeable = ('secondaryIpRanges', 'logConfig', 'enableFlowLogs', 'stackType', 'ipv6AccessType', 'privateIpv6GoogleAccess', 'role')
    fingerprinted = True

    def prepare(self, path, item, old):
        required(item, 'network')
        item['network'] = network_of(path, item, old)
        block = parse_range('ipCidrRange', required(item, 'ipCidrRange'))
        for entry in item.get('secondaryIpRanges', ()):
            check_name('secondaryIpRanges.rangeName', required(entry, 'rangeName'))
        check_ranges(path, item)
        defaults(item, gatewayAddress=str(block[1]), privateIpGoogleAccess=False, privateIpv6GoogleAccess='DISABLE_GOOGLE_ACCESS',
                 purpose='PRIVATE', stackType='IPV4_ONLY')

    def references(self, item):
        automatic = world.objects.get(path_of(item.get('network', '')), {}).get('autoCreateSubnetworks')
        return [] if automatic and item.get('name') == name_of(item['network']) else [item.get('network')]

    def inserted(self, path, item):
        note(item['network'], 'subnetworks', PREFIX + path, True)

    def removed(self, path, item):
        note(item.get('network'), 'subnetworks', PREFIX + path, False)


@action('subnetworks', 'setPrivateIpGoogleAccess')
def set_private_access(call, _):
    return partial(kinds.change, call.path, {'privateIpGoogleAccess': call.body.get('privateIpGoogleAccess', False)})


@action('subnetworks', 'expandIpCidrRange')
def expand(call, item):
    text = required(call.body, 'ipCidrRange')
    new, old = parse_range('ipCidrRange', text), parse_range('ipCidrRange', item['ipCidrRange'])
    check(new != old and new.supernet_of(old), 'ipCidrRange', text, 'The new range must be a superset of the original range.')
    check_ranges(call.path, item | {'ipCidrRange': text})
    return partial(kinds.change, call.path, {'ipCidrRange': text})


def check_ports(field, text):
    found = re.fullmatch(r'(\d+)(?:-(\d+))?', text)
    check(found and int(found[1]) <= int(found[2] or found[1]) <= 65535, field, text, 'Must be a port or a range of ports.')


class Firewalls(Kind):
    collection, noun = 'firewalls', 'firewall'
    fixed = ('network', 'direction')

    def prepare(self, path, item, old):
        item['network'] = network_of(path, item, old)
        defaults(item, description='', direction='INGRESS', priority=1000, disabled=False, logConfig={'enable': False})
        check(0 <= item['priority'] <= 65535, 'priority', item['priority'], 'Must be between 0 and 65535.')
        check(('allowed' in item) != ('denied' in item), 'allowed', '', 'Exactly one of allowed and denied must be specified.')
        for rule in item.get('allowed') or item['denied']:
            protocol = required(rule, 'IPProtocol')
            known = protocol in ('tcp', 'udp', 'icmp', 'esp', 'ah', 'ipip', 'sctp', 'all') or protocol.isdigit() and int(protocol) < 256
            check(known, 'allowed.IPProtocol', protocol, 'Must be a well-known protocol or a number.')
            for ports in rule.get('ports', ()):
                check(protocol in ('tcp', 'udp', 'sctp', '6', '17', '132'), 'allowed.ports', ports, 'Ports may only be specified for TCP, UDP and SCTP.')
                check_ports('allowed.ports', ports)
        tags = item.get('sourceTags', []) + item.get('targetTags', [])
        for tag in tags:
            check_name('targetTags', tag)
        check(not tags or not item.keys() & {'sourceServiceAccounts', 'targetServiceAccounts'}, 'targetTags', tags,
              'Tags and service accounts cannot be used in one rule.')
        if item['direction'] == 'EGRESS':
            check('sourceTags' not in item, 'sourceTags', tags, 'An egress rule cannot have source tags.')
            defaults(item, destinationRanges=['0.0.0.0/0'])
        elif not item.keys() & {'sourceTags', 'sourceServiceAccounts'}:
            defaults(item, sourceRanges=['0.0.0.0/0'])
        ranges = item.get('sourceRanges', []) + item.get('destinationRanges', [])
        check(len({parse_range('sourceRanges', text).version for text in ranges}) < 2, 'sourceRanges', ranges,
              'A rule cannot have both IPv4 and IPv6 ranges.')

    def references(self, item):
        return [item.get('network')]


def prepare_nat(path, nat):
    check_name('nats.name', required(nat, 'name'))
    listed = required(nat, 'sourceSubnetworkIpRangesToNat') == 'LIST_OF_SUBNETWORKS'
    check(listed == ('subnetworks' in nat), 'nats.subnetworks', '', 'Subnetworks go with LIST_OF_SUBNETWORKS, and only with that.')
    manual = required(nat, 'natIpAllocateOption') == 'MANUAL_ONLY'
    check(manual == ('natIps' in nat), 'nats.natIps', '', 'Addresses go with MANUAL_ONLY, and only with that.')
    for entry in nat.get('subnetworks', ()):
        entry['name'] = refer(path, required(entry, 'name'), 'subnetworks', 'nats.subnetworks.name')
        defaults(entry, sourceIpRangesToNat=['ALL_IP_RANGES'])
    if manual:
        nat['natIps'] = [refer(path, url, 'addresses', 'nats.natIps') for url in nat['natIps']]
    else:
        defaults(nat, autoNetworkTier='PREMIUM')
    defaults(nat, type='PUBLIC', endpointTypes=['ENDPOINT_TYPE_VM'], enableEndpointIndependentMapping=False)


class Routers(Kind):
    collection, noun = 'routers', 'router'
    fixed = ('network',)

    def prepare(self, path, item, old):
        item['network'] = network_of(path, item, old)
        defaults(item, encryptedInterconnectRouter=False)
        for nat in item.get('nats', ()):
            prepare_nat(path, nat)
        routers = (below(scope_of(path) + '/routers') | {path: item}).values()
        nats = [nat for router in routers if router.get('network') == item['network'] for nat in router.get('nats', ())]
        if len(nats) > 1 and any(nat.get('sourceSubnetworkIpRangesToNat') == 'ALL_SUBNETWORKS_ALL_IP_RANGES' for nat in nats):
            raise Failure(400, 'invalid', 'A NAT with ALL_SUBNETWORKS_ALL_IP_RANGES must be the only one of its network in the region.')

    def references(self, item):
        nats = item.get('nats', ())
        return [item.get('network'), *(url for nat in nats for url in nat.get('natIps', ())),
                *(entry.get('name') for nat in nats for entry in nat.get('subnetworks', ()))]
