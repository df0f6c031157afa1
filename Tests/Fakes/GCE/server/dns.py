"""Cloud DNS. A record set is the object ZONE/rrsets/NAME/TYPE; a change applies at once, though it is pending for a while."""
import ipaddress
import re

from . import policies
from .access import require
from .calls import handles
from .errors import Failure, bad
from .labels import check_labels
from .queries import page
from .world import Delay, below, new_id, timestamp, world

NAME = r'(?=.{1,254}$)(\*\.)?([-\w]{1,63}\.)+'
TYPES = r'A|AAAA|ALIAS|CAA|CNAME|DNSKEY|DS|HTTPS|IPSECKEY|MX|NAPTR|NS|PTR|SOA|SPF|SRV|SSHFP|SVCB|TLSA|TXT'
SERVERS = [f'ns-cloud-a{number}.googledomains.com.' for number in range(1, 5)]


def check(condition, field, value):
    if not condition:
        raise bad(f"Invalid value for '{field}': '{value}'")


def need(item, where, fields):
    for field in fields.split():
        if field not in item:
            raise Failure(400, 'required', f"The '{where}.{field}' parameter is required but was missing.", complaint=True)


def missing(field, name):
    return Failure(404, 'notFound', f"The '{field}' resource named '{name}' does not exist.")


def taken(field, name):
    return Failure(409, 'alreadyExists', f"The resource '{field}' named '{name}' already exists")


def find(call, permission, inner=''):
    """The path of the zone, which the request gives by name or ID."""
    path, name = '/'.join(call.path.split('/')[:4]), call.path.split('/')[3]
    path = next((found for found, zone in below(f'projects/{call.project}/managedZones').items() if zone.get('id') == name), path)
    require(call, permission, path + inner)
    if path not in world.objects:
        raise missing('parameters.managedZone', name)
    return path


def record_sets(zone):
    return {path: item for path, item in world.objects.items() if path.startswith(zone + '/rrsets/')}


def path_in(zone, item):
    return f"{zone}/rrsets/{item['name']}/{item['type']}"


def remove(zone):
    world.policies.pop(zone, None)
    world.changes.pop(zone, None)
    for gone in [zone, *record_sets(zone)]:
        del world.objects[gone]


def apply(zone, change):
    for item in change.get('deletions', ()):
        del world.objects[path_in(zone, item)]
    for item in change.get('additions', ()):
        world.objects[path_in(zone, item)] = item | {'rrdatas': list(item['rrdatas'])}
    history = world.changes.setdefault(zone, {})
    change |= {'kind': 'dns#change', 'id': str(len(history)), 'startTime': timestamp(), 'status': 'pending'}
    history[change['id']] = change, Delay(2)
    return change


def listing(call, name, items, fields):
    """Unlike the other APIs, this one answers with empty lists."""
    wanted = {field: call.parameters[field] for field in fields if call.parameters.get(field)}
    shown, more = page(call, {path: item for path, item in items.items() if wanted.items() <= item.items()})
    return {'kind': f'dns#{call.kind}ListResponse', name: list(shown.values())} | more


@handles('dns.managedZones', 'create')
def create_zone(call):
    require(call, 'dns.managedZones.create', 'projects/' + call.project)
    need(call.body, 'entity.managedZone', 'name dnsName description')
    name, apex = call.body['name'], call.body['dnsName']
    check(re.fullmatch(r'[a-z]([-a-z0-9]{0,61}[a-z0-9])?', name), 'entity.managedZone.name', name)
    check(re.fullmatch(NAME, apex, re.ASCII) and '*' not in apex, 'entity.managedZone.dnsName', apex)
    check_labels(call.body.get('labels'))
    path = f'{call.path}/{name}'
    if path in world.objects:
        raise taken('entity.managedZone', name)
    servers = ['ns-gcp-private.googledomains.com.'] if call.body.get('visibility') == 'private' else list(SERVERS)
    fresh = {'kind': 'dns#managedZone', 'id': new_id(), 'creationTime': timestamp(), 'nameServers': servers}
    world.objects[path] = {'visibility': 'public'} | call.body | fresh
    first = {'NS': servers, 'SOA': [servers[0] + ' cloud-dns-hostmaster.google.com. 1 21600 3600 259200 300']}
    apply(path, {'additions': [record_set(apex, 'entity', {'name': apex, 'type': kind, 'ttl': 21600, 'rrdatas': data}) for kind, data in first.items()]})
    return world.objects[path]


@handles('dns.managedZones', 'list')
def list_zones(call):
    require(call, 'dns.managedZones.list', 'projects/' + call.project)
    apex = call.parameters.get('dnsName')
    check(not apex or re.fullmatch(NAME, apex, re.ASCII), 'parameters.dnsName', apex)
    return listing(call, 'managedZones', below(call.path), ['dnsName'])


@handles('dns.managedZones', 'get getIamPolicy setIamPolicy')
def one_zone(call):
    call.path = find(call, call.method['id'])
    return world.objects[call.path] if call.action == 'get' else policies.serve(call)


@handles('dns.resourceRecordSets', 'list')
def list_record_sets(call):
    zone, name = find(call, 'dns.resourceRecordSets.list'), call.parameters.get('name')
    if 'filter' in call.parameters:
        raise Failure(501, 'notImplemented', 'The fake filters record sets only by the parameters name and type.', complaint=True)
    if 'type' in call.parameters:
        need(call.parameters, 'parameters', 'name')
        check(re.fullmatch(TYPES, call.parameters['type']), 'parameters.type', call.parameters['type'])
    check(name is None or re.fullmatch(NAME, name, re.ASCII), 'parameters.name', name)
    return listing(call, 'rrsets', record_sets(zone), ['name', 'type'])


def fits(kind, data):
    if kind not in ('A', 'AAAA'):
        return re.fullmatch(NAME, data, re.ASCII) if kind in ('ALIAS', 'CNAME', 'NS', 'PTR') else data
    try:
        return ipaddress.ip_address(data).version == (4 if kind == 'A' else 6)
    except ValueError:
        return False


def record_set(apex, where, item):
    """Checked, and as it is stored."""
    need(item, where, 'name type rrdatas')
    name, kind, ttl = item['name'], item['type'], item.get('ttl', 0)
    check(re.fullmatch(NAME, name, re.ASCII) and ('.' + name).endswith('.' + apex), where + '.name', name)
    check(re.fullmatch(TYPES, kind), where + '.type', kind)
    check(0 <= ttl < 2**31, where + '.ttl', ttl)
    for index, data in enumerate(item['rrdatas']):
        check(data and fits(kind, data), f'{where}.rrdata[{index}]', data)
    if kind in ('CNAME', 'SOA') and len(item['rrdatas']) > 1:
        raise Failure(400, 'invalidRecordCount', f"The record set '{where}' of type {kind} may have only one record.", complaint=True)
    return {'kind': 'dns#resourceRecordSet', 'name': name, 'type': kind, 'ttl': ttl, 'rrdatas': item['rrdatas']}


def rehearse(zone, deletions, additions):
    """Refuses a change unless all of it can be applied."""
    apex, after = world.objects[zone]['dnsName'], record_sets(zone)
    for index, item in enumerate(deletions):
        where, old = f'entity.change.deletions[{index}]', after.pop(path_in(zone, item), None)
        if old is None:
            raise missing(where, f"{item['name']} ({item['type']})")
        if any(old.get(field) != item[field] for field in ('ttl', 'rrdatas')):
            raise Failure(412, 'conditionNotMet', f"Precondition not met for '{where}'")
    for index, item in enumerate(additions):
        where, name = f'entity.change.additions[{index}]', item['name']
        if path_in(zone, item) in after:
            raise taken(where, f"{name} ({item['type']})")
        after[path_in(zone, item)] = item
        kinds = {other['type'] for other in after.values() if other['name'] == name}
        if 'CNAME' in kinds and len(kinds) > 1:
            message = f"The record set '{where}' is invalid: '{name}' may have a CNAME or records of other types, but not both."
            raise Failure(400, 'cnameResourceRecordSetConflict', message)
    if [item['name'] for item in after.values() if item['type'] == 'SOA'] != [apex] or f'{zone}/rrsets/{apex}/NS' not in after:
        raise Failure(400, 'invalidZoneApex', 'A zone needs an NS record set and its only SOA record set at the apex.', complaint=True)


@handles('dns.changes', 'create')
def create_change(call):
    zone = find(call, 'dns.changes.create', '/changes/-')
    change = {side: [record_set(world.objects[zone]['dnsName'], f'entity.change.{side}[{index}]', item) for index, item in enumerate(call.body[side])]
              for side in ('deletions', 'additions') if side in call.body}
    if not change:
        need({}, 'entity', 'change')
    deletions, additions = change.get('deletions', []), change.get('additions', [])
    deleted, added = ({path_in(zone, item) for item in side} for side in (deletions, additions))
    for path in sorted(deleted | added):
        require(call, 'dns.resourceRecordSets.' + ('create' if path not in deleted else 'update' if path in added else 'delete'), path)
    rehearse(zone, deletions, additions)
    return apply(zone, change)


@handles('dns.changes', 'get')
def get_change(call):
    number = call.parameters['changeId']
    history = world.changes.get(find(call, 'dns.changes.get', '/changes/' + number), {})
    if number not in history:
        raise missing('parameters.changeId', number)
    change, delay = history[number]
    return change | {'status': 'done' if delay.over() else 'pending'}
