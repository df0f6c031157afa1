"""Tags. They outlive what carries them, and keep the capitals of their first use."""
import re

from .calls import readable, route
from .errors import require
from .world import VIEWS, add, every, find, world

TAGGED = ('droplets', 'volumes')
readable('tags', 'tag_id')


def ensure(names):
    """Creates the missing ones, and returns all in their canonical spelling."""
    for name in names or ():
        require(re.fullmatch(r'[a-zA-Z0-9_:-]{1,255}', name), f'tag {name} may only contain letters, numbers, colons, dashes and underscores')
    known = {tag['name'].lower(): tag['name'] for tag in every('tags')}
    for name in names or ():
        if name.lower() not in known:
            known[name.lower()] = add('tags', {'name': name})['name']
    return list(dict.fromkeys(known[name.lower()] for name in names or ()))


def carriers(collection, name):
    return [item for item in every(collection) if name in item['tags']]


def statistics(tag):
    counts = {collection: {'count': len(carriers(collection, tag['name']))} for collection in TAGGED}
    return {'resources': {'count': sum(item['count'] for item in counts.values()), **counts}}


VIEWS['tags'] = statistics


@route('POST', 'tags', 201)
def create(call):
    tag = find('tags', ensure([call.body.get('name', '')])[0])
    return {'tag': tag | statistics(tag)}


@route('DELETE', 'tags/{tag_id}', 204)
def delete(_, name):
    find('tags', name)
    del world.objects['tags/' + name]
    for collection in (*TAGGED, 'firewalls'):
        for item in carriers(collection, name):
            item['tags'].remove(name)


def resources(call, name):
    find('tags', name)
    return [find(f"{item.get('resource_type')}s", item.get('resource_id')) for item in call.body['resources']]


@route('POST', 'tags/{tag_id}/resources', 204)
def assign(call, name):
    for item in resources(call, name):
        if name not in item['tags']:
            item['tags'].append(name)


@route('DELETE', 'tags/{tag_id}/resources', 204)
def unassign(call, name):
    for item in resources(call, name):
        if name in item['tags']:
            item['tags'].remove(name)
