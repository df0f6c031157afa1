"""The account's one domain and its records. Equal records may repeat."""
import ipaddress

from .calls import page, readable, route
from .errors import Failure, require
from .world import add, every, find, new_number, world

BLANK = {'ttl': 1800, 'priority': None, 'port': None, 'weight': None, 'flags': None, 'tag': None}
FIELDS = ('type', 'name', 'data', *BLANK)
ADDRESSES = {'A': ipaddress.IPv4Address, 'AAAA': ipaddress.IPv6Address}
RECORDS = 'domains/{domain_name}/records'
RECORD = RECORDS + '/{domain_record_id}'
readable('domains', 'domain_name')


def seed():
    add('domains', {'name': 'example.com', 'ttl': 1800, 'zone_file': '$ORIGIN example.com.\n$TTL 1800\n'})
    for kind, data in (('SOA', '1800'), *(('NS', f'ns{number}.digitalocean.com') for number in (1, 2, 3))):
        add(records('example.com'), {'id': new_number(), 'type': kind, 'name': '@', 'data': data} | BLANK)


def records(domain):
    return f"domains/{find('domains', domain)['name']}/records"


def relative(name, domain):
    """Only a name that ends with a dot is taken as complete."""
    name = name.lower()
    return '@' if name == domain + '.' else name.removesuffix(f'.{domain}.')


def checked(record, body, domain):
    record = record | {name: body[name] for name in FIELDS if name in body}
    kind, name = record['type'], relative(record['name'], domain)
    require(name and not name.endswith('.'), 'Name is not within the domain.')
    require(record['ttl'] >= 30, 'TTL must be at least 30 seconds.')
    if kind in ADDRESSES:
        try:
            ADDRESSES[kind](record['data'])
        except ValueError:
            raise Failure(422, f'Data is not a valid address for a record of type {kind}.') from None
    elif kind in ('CNAME', 'MX', 'NS') and body.get('data', '@') != '@':
        require(record['data'].endswith('.'), 'Data needs to end with a dot (.)')
        record['data'] = record['data'][:-1]
    others = [other['type'] for other in every(records(domain)) if other['name'] == name and other['id'] != record['id']]
    require(not others or 'CNAME' not in (kind, *others), 'CNAME records cannot share a name with other records.')
    return record | {'name': name}


@route('GET', RECORDS)
def list_records(call, domain):
    def wanted(record):
        complete = domain if record['name'] == '@' else f"{record['name']}.{domain}"
        return call.query.get('name', complete) == complete and call.query.get('type', record['type']) == record['type']

    return page(call, 'domain_records', list(filter(wanted, every(records(domain)))))


@route('POST', RECORDS, 201)
def create(call, domain):
    return {'domain_record': add(records(domain), checked({'id': new_number(), 'name': '@', 'data': ''} | BLANK, call.body, domain))}


@route('GET', RECORD)
def get(_, domain, key):
    return {'domain_record': find(records(domain), key)}


@route('PUT', RECORD)
@route('PATCH', RECORD)
def update(call, domain, key):
    return {'domain_record': add(records(domain), checked(find(records(domain), key), call.body, domain))}


@route('DELETE', RECORD, 204)
def delete(_, domain, key):
    require(find(records(domain), key)['type'] != 'SOA', 'The SOA record cannot be deleted.')
    del world.objects[f'{records(domain)}/{key}']
