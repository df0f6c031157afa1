"""Firewalls. A firewall's `tags` choose its droplets and do not label it."""
import copy
import ipaddress
import re

from .calls import readable, route
from .errors import Failure, require
from .world import VIEWS, add, every, find, later, lookup, new_uuid, now, world

SIDES = {'inbound_rules': 'sources', 'outbound_rules': 'destinations'}
readable('firewalls', 'firewall_id')
VIEWS['firewalls'] = lambda firewall: {'droplet_ids': [key for key in firewall['droplet_ids'] if lookup('droplets', key)]}


def check_references(target):
    for field, collection in (('tags', 'tags'), ('droplet_ids', 'droplets'), ('load_balancer_uids', 'load_balancers')):
        for key in target.get(field) or ():
            require(lookup(collection, key), f'{collection[:-1]} {key} does not exist')
    for address in target.get('addresses', ()):
        try:
            ipaddress.ip_network(address, strict=False)
        except ValueError:
            raise Failure(422, 'invalid address') from None


def ports(rule):
    text = rule.get('ports', '')
    if text in ('0', 'all') or rule['protocol'] == 'icmp':
        return '0'
    found = re.fullmatch(r'([0-9]+)(?:-([0-9]+))?', text)
    require(found and 1 <= int(found[1]) <= int(found[2] or found[1]) <= 65535, 'You must specify a positive value for ports.')
    return text


def rules(body, side):
    """As the API returns them: in an order of its own, and without empty lists."""
    found = []
    for rule in body.get(side) or ():
        target = {name: values for name, values in rule[SIDES[side]].items() if values}
        check_references(target)
        found.append({'protocol': rule['protocol'], 'ports': ports(rule), SIDES[side]: target})
    return sorted(found, key=lambda rule: (rule['protocol'], rule['ports']))


def succeed(firewall):
    firewall |= {'status': 'succeeded', 'pending_changes': []}


def configure(firewall, body):
    fields = {'name': body['name'], 'tags': body.get('tags') or [], 'droplet_ids': body.get('droplet_ids') or []}
    fields |= {side: rules(body, side) for side in SIDES}
    check_references(fields)
    require(all(other is firewall or other['name'] != body['name'] for other in every('firewalls')), 'duplicate name', 409)
    require(len(fields['tags']) <= 5, 'a firewall can have at most 5 tags')
    require(len(fields['droplet_ids']) <= 10, 'a firewall can have at most 10 droplets')
    require(1 <= sum(len(fields[side]) for side in SIDES) <= 50, 'a firewall must have at least one rule and at most 50')
    changes = [{'droplet_id': droplet['id'], 'removing': False, 'status': 'waiting'} for droplet in every('droplets')
               if droplet['id'] in fields['droplet_ids'] or set(droplet['tags']) & set(fields['tags'])]
    firewall |= fields | {'status': 'waiting' if changes else 'succeeded', 'pending_changes': changes}
    later(succeed, firewall)
    return firewall


@route('POST', 'firewalls', 202)
def create(call):
    return {'firewall': add('firewalls', configure({'id': new_uuid(), 'created_at': now()}, call.body))}


@route('PUT', 'firewalls/{firewall_id}')
def replace(call, key):
    return {'firewall': configure(find('firewalls', key), call.body)}


@route('DELETE', 'firewalls/{firewall_id}', 204)
def delete(_, key):
    find('firewalls', key)
    del world.objects['firewalls/' + key]


def editor(fields, adding):
    def edit(call, key):
        firewall = find('firewalls', key)
        body = copy.deepcopy(firewall | VIEWS['firewalls'](firewall))
        for field in fields:
            given = rules(call.body, field) if field in SIDES else call.body[field] or []
            body[field] = [item for item in body[field] if item not in given] + (given if adding else [])
        configure(firewall, body)
    return edit


for part, edited in (('rules', SIDES), ('tags', ['tags']), ('droplets', ['droplet_ids'])):
    route('POST', 'firewalls/{firewall_id}/' + part, 204)(editor(edited, adding=True))
    route('DELETE', 'firewalls/{firewall_id}/' + part, 204)(editor(edited, adding=False))
