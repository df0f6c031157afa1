"""Zones, which can only be read, and their record sets."""
from fnmatch import fnmatchcase
from ipaddress import IPv4Address, IPv6Address

from .errors import Malformed, Refusal
from .listing import page
from .routes import route
from .schema import NULL, between, check, matching, parsed_by, text
from .world import PROJECT, add, drop, every, exceeds, find, later, now

ROOT = '/dns/v2/zones'
NAME = matching(r'(\*\.)?([-\w]{1,63}\.)+')
RECORDS = {'A': parsed_by(IPv4Address), 'AAAA': parsed_by(IPv6Address), 'CNAME': NAME, 'NS': NAME, 'TXT': matching(r'".*"|\S{1,255}'), 'MX': str, 'SRV': str}
MUTABLE = {'records': [str], 'ttl': (between(0, 2 ** 31 - 1), NULL), 'description': (text(160), NULL)}
TIME = '%Y-%m-%dT%H:%M:%S.000000'


def get(collection, key, **wanted):
    if not (found := every(collection, id=key, **wanted)):
        raise Refusal(404, f"Could not find {'Zone' if collection == 'zones' else 'RecordSet'}", collection[:-1] + '_not_found')
    return found[0]


def listed(request, collection, items):
    """In a filter `*` stands for any text."""
    filters = request.query.keys() - {'limit', 'marker', 'sort_key', 'sort_dir'}
    if unknown := filters - {'name', 'type', 'ttl', 'data', 'status', 'description'}:
        raise Malformed(f"Invalid filters {', '.join(sorted(unknown))}", kind='bad_request')
    for name in filters:
        items = [item for item in items
                 if any(fnmatchcase(str(value), request.query[name]) for value in (item.get('records', ()) if name == 'data' else [item[name]]))]
    shown, following = page(request, items)
    return {collection: shown, 'links': {'self': request.base + request.target} | ({'next': following} if following else {}),
            'metadata': {'total_count': len(items)}}


@route('GET', ROOT)
def zones(request):
    return listed(request, 'zones', every('zones'))


@route('GET', ROOT + '/*')
def zone(_, key):
    return get('zones', key)


@route('GET', ROOT + '/*/recordsets')
def recordsets(request, key):
    return listed(request, 'recordsets', every('recordsets', zone_id=get('zones', key)['id']))


@route('GET', ROOT + '/*/recordsets/*')
def recordset(_, zone_id, key):
    return get('recordsets', key, zone_id=get('zones', zone_id)['id'])


def make(zone, given):
    return add('recordsets', {'ttl': None, 'description': None, 'zone_id': zone['id'], 'zone_name': zone['name'], 'project_id': PROJECT, 'version': 1,
                              'status': 'ACTIVE', 'action': 'NONE', 'created_at': now(TIME), 'updated_at': None, 'links': {}} | given)


def finish(key, version):
    if (item := find('recordsets', key)) and item['version'] == version:
        if item['action'] == 'DELETE':
            drop('recordsets', key)
        item.update(status='ACTIVE', action='NONE')


def begin(item, action):
    item.update(status='PENDING', action=action, version=item['version'] + (action != 'CREATE'))
    later('dns', finish, item['id'], item['version'])
    return item


def check_records(kind, records):
    check({'records': records}, {'records': [RECORDS[kind]]})
    if len(set(records)) < len(records):
        raise Refusal(409, 'Duplicate Record', 'duplicate_record')


@route('POST', ROOT + '/*/recordsets', 202)
def create(request, key):
    zone, given = get('zones', key), check(request.body, MUTABLE | {'name': NAME, 'type': set(RECORDS)}, ['name', 'type', 'records'])
    check_records(given['type'], given['records'])
    if not ('.' + given['name']).endswith('.' + zone['name']):
        raise Refusal(400, 'RecordSet is not contained within it\'s parent zone', 'invalid_recordset_location')
    for other in every('recordsets', zone_id=key, name=given['name']):
        if other['type'] == given['type']:
            raise Refusal(409, 'Duplicate RecordSet', 'duplicate_recordset')
        if 'CNAME' in (other['type'], given['type']):
            raise Refusal(400, 'CNAME recordsets may not share a name with any other records', 'invalid_recordset_location')
    if exceeds('recordsets', len(every('recordsets')) + 1):
        raise Refusal(413, 'Quota exceeded for zone_recordsets.', 'over_quota')
    return begin(make(zone, given), 'CREATE')


def writable(request, zone_id, key):
    item = recordset(request, zone_id, key)
    if item['type'] in ('SOA', 'NS') and item['name'] == item['zone_name']:
        raise Refusal(400, 'Managed records may not be changed', 'bad_request')
    return item


@route('PUT', ROOT + '/*/recordsets/*', 202)
def update(request, zone_id, key):
    item = writable(request, zone_id, key)
    given = check(request.body, MUTABLE | {'name': {item['name']}, 'type': {item['type']}})
    check_records(item['type'], given.get('records', []))
    if item['action'] == 'DELETE':
        raise Refusal(400, 'Can not update a deleting recordset', 'bad_request')
    item.update(given, updated_at=now(TIME))
    return begin(item, 'UPDATE')


@route('DELETE', ROOT + '/*/recordsets/*', 202)
def delete(request, zone_id, key):
    return begin(writable(request, zone_id, key), 'DELETE')
