"""IP addresses: handing them out, and reserving them."""
import ipaddress

from .errors import Failure, check, invalid, required
from .kinds import Kind, defaults, note
from .links import PREFIX, every, path_of, refer
from .world import world

EXTERNAL_RANGE = '198.18.0.0/15'


def parse_range(field, text):
    try:
        return ipaddress.ip_network(text)
    except ValueError:
        raise invalid('resource.' + field, text, 'Must be a CIDR address range.') from None


def attached():
    used = {rule.get('IPAddress') for rule in every('forwardingRules').values()}
    for instance in every('instances').values():
        for interface in instance.get('networkInterfaces', ()):
            used.add(interface.get('networkIP'))
            used.update(config.get('natIP') for config in interface.get('accessConfigs', ()))
    return used


def reserved():
    return {item.get('address'): path for path, item in every('addresses').items()}


def range_of(subnetwork):
    return ipaddress.ip_network(world.objects[path_of(subnetwork)]['ipCidrRange'] if subnetwork else EXTERNAL_RANGE)


def allocate(subnetwork=None):
    """Unique across networks, since the metadata server knows instances by address. Google keeps four addresses of each range."""
    block, used = range_of(subnetwork), attached() | reserved().keys()
    size, last = block.num_addresses - 4, world.last_address.get(block, -1)
    for step in range(1, size + 1):
        index = (last + step) % size
        if str(block[2 + index]) not in used:
            world.last_address[block] = index
            return str(block[2 + index])
    raise Failure(400, 'ipSpaceExhausted', f"IP space of '{path_of(subnetwork or '')}' is exhausted.", late=True)


def claim(field, address, subnetwork, used):
    """A given address, if it is free, or else a new one."""
    if not address:
        return allocate(subnetwork)
    fits = parse_range(field, address)[0] in range_of(subnetwork) if subnetwork else address in reserved() or address in attached()
    check(fits, field, address, "The address is outside the subnetwork's range, or not allocated to the project.")
    if address in used:
        raise Failure(400, 'ipInUseByAnotherResource', f"IP '{address}' is already being used by another resource.", late=True)
    return address


def note_user(address, user, present):
    if path := reserved().get(address):
        note(path, 'users', PREFIX + user, present)
        world.objects[path]['status'] = 'IN_USE' if 'users' in world.objects[path] else 'RESERVED'


class Addresses(Kind):
    collection, noun = 'addresses', 'address'
    used_by = ('forwardingRules', 'routers')
    labelled, labels_at_insert = True, False

    def prepare(self, path, item, old):
        defaults(item, addressType='EXTERNAL', networkTier='PREMIUM', description='', status='RESERVING')
        if item['addressType'] == 'INTERNAL':
            item['subnetwork'] = refer(path, required(item, 'subnetwork'), 'subnetworks', 'subnetwork')
            defaults(item, purpose='GCE_ENDPOINT')
            check('network' not in item, 'network', item.get('network'), 'An address in a subnetwork cannot name a network.')
        else:
            for field in ('subnetwork', 'purpose'):
                check(field not in item, field, item.get(field), 'The field cannot be specified for an external IPv4 address.')
        item['address'] = claim('address', item.get('address'), item.get('subnetwork'), reserved())

    def references(self, item):
        return [item.get('subnetwork')]

    def completed(self, path, item):
        item['status'] = 'IN_USE' if 'users' in item else 'RESERVED'
