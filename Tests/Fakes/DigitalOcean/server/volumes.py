"""Volumes and their actions."""
import re

from . import actions, catalogue, droplets, tags
from .calls import page, route
from .errors import require
from .world import add, every, find, later, lookup, new_uuid, now, world

LARGEST = 16384


def matching(name, region):
    return [item for item in every('volumes') if name in (None, item['name']) and region in (None, item['region']['slug'])]


@route('GET', 'volumes')
def list_volumes(call):
    return page(call, 'volumes', matching(call.query.get('name'), call.query.get('region')))


@route('GET', 'volumes/{volume_id}')
def get(_, key):
    return {'volume': find('volumes', key)}


@route('POST', 'volumes', 201)
def create(call):
    body = call.body
    region = catalogue.region(body['region'])
    require(re.fullmatch(r'[a-z][a-z0-9-]{0,63}', body['name']),
            'invalid volume name: it must begin with a letter, and have at most 64 lowercase letters, numbers and dashes')
    require(1 <= body['size_gigabytes'] <= LARGEST, 'invalid size specified')
    require(body.get('filesystem_type', '') in ('', 'ext4', 'xfs'), 'invalid filesystem type')
    require(not body.get('snapshot_id'), 'snapshot not found', 404)
    require(not matching(body['name'], body['region']), 'a volume with that name already exists', 409)
    texts = {name: body.get(name, '') for name in ('name', 'description', 'filesystem_type', 'filesystem_label')}
    return {'volume': add('volumes', {'id': new_uuid(), **texts, 'region': region, 'size_gigabytes': body['size_gigabytes'],
                                      'droplet_ids': [], 'tags': tags.ensure(body.get('tags')), 'created_at': now()})}


@route('DELETE', 'volumes/{volume_id}', 204)
def delete(_, key):
    require(not find('volumes', key)['droplet_ids'], 'attached volume cannot be deleted', 409)
    actions.require_idle('volumes/' + key)
    del world.objects['volumes/' + key]


@route('DELETE', 'volumes', 204)
def delete_by_name(call):
    require(call.query.get('name') and call.query.get('region'), 'name and region are required')
    found = matching(call.query['name'], call.query['region'])
    delete(call, found[0]['id'] if found else '')


def finish_attaching(volume, key):
    if lookup('droplets', key):
        volume['droplet_ids'] = [key]


def change(volume, fields):
    volume |= fields


def attach(volume, droplet, body):
    require(droplet['region']['slug'] == volume['region']['slug'], 'The volume and the Droplet must be in the same region.')
    require(droplet['status'] != 'new', 'Droplet is not ready.')
    require(droplet['id'] not in volume['droplet_ids'], 'This volume is already attached to this Droplet.')
    require(not volume['droplet_ids'], 'This volume is already attached to another Droplet.')
    require(len(droplets.volumes_of(droplet['id'])) < droplets.MOST_VOLUMES, 'cannot attach more volumes to the Droplet')
    volume['tags'] = tags.ensure(volume['tags'] + (body.get('tags') or []))
    later(finish_attaching, volume, droplet['id'])


@route('POST', 'volumes/{volume_id}/actions', 202)
def act(call, key):
    volume, body, kind = find('volumes', key), call.body, call.body['type']
    require(body.get('region') in (None, volume['region']['slug']), 'The volume is not in this region.')
    holders = volume['droplet_ids'] if kind == 'resize' else [find('droplets', body['droplet_id'])['id']]
    paths = ['volumes/' + key, *(f'droplets/{holder}' for holder in holders)]
    for path in reversed(paths):
        actions.require_idle(path)
    if kind == 'attach':
        attach(volume, find('droplets', body['droplet_id']), body)
    elif kind == 'detach':
        require(body['droplet_id'] in volume['droplet_ids'], 'Attachment not found')
        later(change, volume, {'droplet_ids': []})
    else:
        require(volume['size_gigabytes'] < body['size_gigabytes'] <= LARGEST, 'The new size must be larger than the current size.')
        later(change, volume, {'size_gigabytes': body['size_gigabytes']})
    return {'action': actions.start(kind + '_volume', volume['region'], paths)}
