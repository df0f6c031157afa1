"""What all of Neutron's collections share: reading, writing, tags and quotas."""
from dataclasses import dataclass

from .errors import Malformed, Refusal
from .listing import NOT_FIELDS, filtered, linked_page, selected
from .routes import route
from .schema import check, text, unwrap
from .world import PROJECT, add, drop, every, exceeds, find, new_id, now

ROOT = '/network/v2.0/(networks|subnets|routers|ports|floatingips|security-groups|security-group-rules)'
TAGGABLE = ROOT.replace('|security-group-rules', '')
STANDARD = {'id', 'project_id', 'tenant_id', 'description', 'revision_number', 'created_at', 'updated_at'}
TAG = text(255, 1)
KINDS = {}


@dataclass
class Kind:
    """`create` and `update` get the object and the request's attributes; `release` refuses a deletion or prepares it."""
    title: str
    mutable: dict
    fixed: dict
    required: tuple
    computed: tuple
    create: object
    update: object = dict.update
    release: object = None


def singular(collection):
    return collection[:-1].replace('-', '_')


def visible(collection):
    return [item for item in every(collection) if item['project_id'] == PROJECT or item.get('router:external') or item.get('shared')]


def get(collection, key):
    item, title = find(collection, key), KINDS[collection].title
    if item not in visible(collection):
        raise Refusal(404, f'{title} {key} could not be found.', title.title().replace(' ', '').replace('Ip', 'IP') + 'NotFound')
    return item


def owned(collection, key):
    item = get(collection, key)
    if item['project_id'] != PROJECT:
        raise Refusal(403, f'The policy does not allow this on {singular(collection)} {key}.', 'PolicyNotAuthorized')
    return item


def make(collection, given, project=PROJECT):
    item = {'id': new_id(), 'project_id': project, 'tenant_id': project, 'description': given.get('description', ''), 'tags': [],
            'revision_number': 1, 'created_at': now(), 'updated_at': now()}
    KINDS[collection].create(item, given)
    return add(collection, item)


def remove(collection, item):
    if release := KINDS[collection].release:
        release(item)
    drop(collection, item['id'])


def touch(item):
    item.update(revision_number=item['revision_number'] + 1, updated_at=now())


def check_quota(collection):
    if exceeds(collection, len(every(collection, project_id=PROJECT)) + 1):
        raise Refusal(409, f"Quota exceeded for resources: ['{singular(collection)}'].", 'OverQuota')


@route('GET', ROOT)
def index(request, collection):
    kind = KINDS[collection]
    if unknown := request.query.keys() - {*NOT_FIELDS, *STANDARD, *kind.mutable, *kind.fixed, *kind.computed}:
        raise Malformed(f'{sorted(unknown)} is invalid attribute for filtering')
    items = sorted(filtered(request, visible(collection)), key=lambda item: item['id'])
    key = collection.replace('-', '_')
    body = linked_page(request, key, items, lost_marker=404)
    if key + '_links' in body or 'limit' in request.query:
        marker = ''.join('&marker=' + item['id'] for item in body[key][:1] if 'id' in item)
        body.setdefault(key + '_links', []).append({'rel': 'previous', 'href': f'{request.base}{request.path}?page_reverse=True{marker}'})
    return body


@route('GET', ROOT + '/*')
def show(request, collection, key):
    return {singular(collection): selected(request, get(collection, key))}


@route('POST', ROOT, 201)
def create(request, collection):
    kind = KINDS[collection]
    shapes = {'description': text(), 'project_id': {PROJECT}, 'tenant_id': {PROJECT}} | kind.mutable | kind.fixed
    given = unwrap(request, singular(collection), shapes, kind.required)
    check_quota(collection)
    return {singular(collection): make(collection, given)}


@route('PUT', ROOT + '/*')
def update(request, collection, key):
    kind = KINDS[collection]
    given = unwrap(request, singular(collection), kind.mutable and kind.mutable | {'description': text()})
    item = owned(collection, key)
    kind.update(item, given)
    touch(item)
    return {singular(collection): item}


@route('DELETE', ROOT + '/*', 204)
def delete(_, collection, key):
    remove(collection, owned(collection, key))


@route('GET', TAGGABLE + '/*/tags')
def tags(_, collection, key):
    return {'tags': get(collection, key)['tags']}


def retag(item, wanted):
    item['tags'] = sorted(wanted)
    touch(item)


@route('PUT', TAGGABLE + '/*/tags')
def replace_tags(request, collection, key):
    wanted = check(request.body, {'tags': [TAG]}, ['tags'])['tags']
    if len(set(wanted)) < len(wanted):
        raise Malformed('Invalid input for operation: Duplicate items in the list.', kind='InvalidInput')
    retag(owned(collection, key), wanted)
    return {'tags': wanted}


@route('PUT', TAGGABLE + '/*/tags/*', 201)
def add_tag(_, collection, key, tag):
    check({'tag': tag}, {'tag': TAG})
    item = owned(collection, key)
    retag(item, {*item['tags'], tag})


@route('DELETE', TAGGABLE + '/*/tags/*', 204)
def delete_tag(_, collection, key, tag):
    item = owned(collection, key)
    if tag not in item['tags']:
        raise Refusal(404, f'Tag {tag} could not be found.', 'TagNotFound')
    retag(item, set(item['tags']) - {tag})


@route('DELETE', TAGGABLE + '/*/tags', 204)
def delete_tags(_, collection, key):
    retag(owned(collection, key), ())
