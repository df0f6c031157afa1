"""Octavia's routes. Each write leaves the whole load balancer immutable for a few polls."""
from . import balancers
from .balancers import FIXED, MUTABLE, REQUIRED, balancer_of, get, mutable
from .errors import Malformed, Refusal
from .listing import NOT_FIELDS, filtered, linked_page
from .routes import route
from .schema import check, unwrap
from .world import PROJECT, add, every, exceeds, find, later, new_id, now, world

LBAAS = r'/load-balancer/v2(?:\.0)?/lbaas'
ROOT, MEMBERS = LBAAS + '/(loadbalancers|listeners|pools|healthmonitors)', LBAAS + '/pools/*/members'
ALIASES = {'load_balancer_id': 'loadbalancers', 'loadbalancer_id': 'loadbalancers'}
TIME = '%Y-%m-%dT%H:%M:%S'


def activate(item):
    unwatched = 'address' in item and not (find('pools', item['pool_id']) or {}).get('healthmonitor_id')
    item.update(provisioning_status='ACTIVE', operating_status='NO_MONITOR' if unwatched else 'ONLINE', updated_at=now(TIME))


def begin(collection, item, status):
    balancer = balancer_of(item)
    item['provisioning_status'] = status
    if status == 'PENDING_DELETE':
        later('load-balancer', balancers.remove, collection, item)
    else:
        later('load-balancer', activate, item)
    if balancer is not item:
        balancer['provisioning_status'] = 'PENDING_UPDATE'
        later('load-balancer', activate, balancer)


def view(_, item):
    return {name: value for name, value in item.items() if name != 'pool_id'}


def listed(request, collection, items):
    known = {'id', 'project_id', 'provisioning_status', 'operating_status', *NOT_FIELDS, *ALIASES, *MUTABLE[collection], *FIXED[collection]}
    if unknown := request.query.keys() - known:
        raise Malformed(f'Supplied filter arguments are invalid: {sorted(unknown)}')
    return {collection + '_links': []} | linked_page(request, collection, filtered(request, items, ALIASES), view)


def make(collection, given):
    if exceeds(collection, len(every(collection)) + 1):
        raise Refusal(403, f'Quota has been met for resources: {balancers.TITLES[collection]}')
    item = {'id': new_id(), 'name': '', 'admin_state_up': True, 'tags': [], 'project_id': PROJECT, 'operating_status': 'OFFLINE', 'created_at': now(TIME),
            'updated_at': None} | ({'description': ''} if 'description' in MUTABLE[collection] else {}) | given
    balancers.CREATE[collection](item)
    return add(collection, item)


def creatable(collection):
    return MUTABLE[collection] | FIXED[collection] | {'project_id': {PROJECT}}


@route('GET', ROOT)
def index(request, collection):
    return listed(request, collection, every(collection))


@route('GET', ROOT + '/*')
def show(request, collection, key):
    return {collection[:-1]: view(request, get(collection, key))}


@route('POST', ROOT, 201)
def create(request, collection, **parent):
    item = make(collection, unwrap(request, collection[:-1], creatable(collection), REQUIRED[collection]) | parent)
    begin(collection, item, 'PENDING_CREATE')
    return show(request, collection, item['id'])


@route('PUT', ROOT + '/*')
def update(request, collection, key):
    given, item = unwrap(request, collection[:-1], MUTABLE[collection]), get(collection, key)
    mutable(item)
    if 'allowed_cidrs' in given:
        balancers.normalise_cidrs(given)
    item.update(given)
    begin(collection, item, 'PENDING_UPDATE')
    return show(request, collection, key)


@route('DELETE', ROOT + '/*', 204)
def delete(request, collection, key):
    item = get(collection, key)
    if collection != 'loadbalancers':
        mutable(item)
    elif (item['listeners'] or item['pools']) and request.query.get('cascade', '').lower() != 'true':
        raise Refusal(400, f'Validation failure: Cannot delete Load Balancer {key} with children')
    elif item['provisioning_status'] not in ('ACTIVE', 'ERROR'):
        raise Refusal(409, f"Invalid state {item['provisioning_status']} of loadbalancer resource {key}")
    begin(collection, item, 'PENDING_DELETE')


@route('GET', MEMBERS)
def members(request, pool):
    return listed(request, 'members', every('members', pool_id=get('pools', pool)['id']))


@route('POST', MEMBERS, 201)
def create_member(request, pool):
    return create(request, 'members', pool_id=pool)


@route('GET', MEMBERS + '/*')
@route('PUT', MEMBERS + '/*')
@route('DELETE', MEMBERS + '/*', 204)
def member(request, pool, key):
    if get('members', key)['pool_id'] != pool:
        raise Refusal(404, f'Member {key} not found.')
    return {'GET': show, 'PUT': update, 'DELETE': delete}[request.verb](request, 'members', key)


@route('PUT', MEMBERS, 202)
def replace_members(request, key):
    def endpoint(member):
        return member['address'], member['protocol_port']
    listed_members = [check(given, creatable('members'), REQUIRED['members']) for given in check(request.body, {'members': list}, ['members'])['members']]
    wanted, pool = {endpoint(given): given for given in listed_members}, get('pools', key)
    mutable(pool)
    for given in wanted.values():
        if 'subnet_id' in given:
            balancers.existing('subnets', given['subnet_id'])
    present = {endpoint(item): item for item in every('members', pool_id=key)}
    for item in [make('members', given | {'pool_id': key}) for place, given in wanted.items() if place not in present]:
        begin('members', item, 'PENDING_CREATE')
    for place, item in present.items():
        if place in wanted:
            item.update(wanted[place])
            begin('members', item, 'PENDING_UPDATE')
        elif request.query.get('additive_only', '').lower() != 'true':
            begin('members', item, 'PENDING_DELETE')
    begin('pools', pool, 'PENDING_UPDATE')


@route('GET', LBAAS + '/providers')
def providers(_):
    return {'providers': [{'name': world.settings['provider'], 'description': 'The only driver.'}]}
