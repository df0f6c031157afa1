"""Regional load balancers. They carry no tags; `tag` chooses their members."""
import copy
import ipaddress
import re

from . import catalogue, tags, vpcs
from .calls import readable, route
from .errors import Failure, require
from .world import VIEWS, add, every, find, later, lookup, new_uuid, now, view, world

DEFAULTS = {
    'name': '', 'tag': '', 'droplet_ids': [], 'size': 'lb-small', 'size_unit': 1, 'algorithm': 'round_robin', 'sticky_sessions': {'type': 'none'},
    'redirect_http_to_https': False, 'enable_proxy_protocol': False, 'enable_backend_keepalive': False, 'http_idle_timeout_seconds': 60,
    'disable_lets_encrypt_dns_records': False, 'project_id': '0f5c1f0e-6d1a-4c53-9d0b-000000000003', 'tls_cipher_policy': 'DEFAULT'}
FIXED = {'network': 'EXTERNAL', 'network_stack': 'IPV4', 'type': 'REGIONAL'}
HEALTH = {'protocol': 'http', 'port': 80, 'check_interval_seconds': 10, 'response_timeout_seconds': 5, 'unhealthy_threshold': 5,
          'healthy_threshold': 3}
RANGES = {'port': (1, 65535), 'check_interval_seconds': (3, 300), 'response_timeout_seconds': (3, 300), 'unhealthy_threshold': (2, 10),
          'healthy_threshold': (2, 10)}
readable('load_balancers', 'lb_id')


def members(balancer):
    if not balancer['tag']:
        return {'droplet_ids': [key for key in balancer['droplet_ids'] if lookup('droplets', key)]}
    tagged = tags.carriers('droplets', balancer['tag'])
    return {'droplet_ids': [item['id'] for item in tagged if item['vpc_uuid'] == balancer['vpc_uuid'] and item['status'] != 'new']}


VIEWS['load_balancers'] = members


def forwarding_rules(body):
    rules = [{'certificate_id': '', 'tls_passthrough': False} | rule for rule in body['forwarding_rules']]
    for rule in rules:
        entry, target = rule['entry_protocol'], rule['target_protocol']
        secure = entry in ('https', 'http2', 'http3')
        require(all(1 <= rule[name] <= 65535 for name in ('entry_port', 'target_port')), 'invalid port in a forwarding rule')
        require(entry == target or not {entry, target} & {'tcp', 'udp'}, f'{entry} cannot be forwarded to {target}')
        require(not rule['certificate_id'], 'certificate not found')
        require(secure == rule['tls_passthrough'], 'tls_passthrough is for https and http2, which need it or a certificate')
    require(len({(rule['entry_port'], rule['entry_protocol'] == 'udp') for rule in rules}) == len(rules), 'duplicate entry port')
    return rules


def health_check(body):
    check = HEALTH | body.get('health_check', {})
    check.setdefault('path', '' if check['protocol'] == 'tcp' else '/')
    require(check['path'] == '' if check['protocol'] == 'tcp' else check['path'].startswith('/'), 'invalid health check path for its protocol')
    for name, (least, most) in RANGES.items():
        require(least <= check[name] <= most, f'health check {name} must be between {least} and {most}')
    return check


def firewall(body):
    lists = {name: values for name, values in body.get('firewall', {}).items() if values}
    for entry in (entry for values in lists.values() for entry in values):
        kind, _, text = entry.partition(':')
        try:
            {'ip': ipaddress.ip_address, 'cidr': ipaddress.ip_interface}[kind](text)
        except (KeyError, ValueError):
            raise Failure(422, f'invalid firewall rule {entry}: it must be ip:ADDRESS or cidr:RANGE') from None
    return lists


def configuration(body, vpc, own=None):
    fields = {name: body.get(name, copy.deepcopy(default)) for name, default in DEFAULTS.items()}
    require(re.fullmatch(r'[a-zA-Z0-9.-]{1,255}', fields['name']), 'Only valid hostname characters are allowed. (a-z, A-Z, 0-9, . and -)')
    require(all(other is own or other['name'] != fields['name'] for other in every('load_balancers')),
            'There is already a load balancer with that name')
    require(not (fields['tag'] and fields['droplet_ids']), 'tag and droplet_ids are mutually exclusive')
    require(not {'size', 'size_unit'} <= body.keys(), 'size and size_unit are mutually exclusive')
    for key in fields['droplet_ids']:
        require((lookup('droplets', key) or {}).get('vpc_uuid') == vpc, f'droplet {key} is not in the VPC of the load balancer')
    return fields | {'forwarding_rules': forwarding_rules(body), 'health_check': health_check(body), 'firewall': firewall(body)}


def activate(balancer, address):
    balancer |= {'status': 'active', 'ip': address}


@route('POST', 'load_balancers', 202)
def create(call):
    body = call.body
    region = catalogue.region(body['region'])
    vpc = vpcs.choose(body.get('vpc_uuid'), region['slug'])
    balancer = {'id': new_uuid(), 'ip': '', 'status': 'new', 'created_at': now(), 'region': region, 'vpc_uuid': vpc['id']}
    balancer |= configuration(body, vpc['id']) | {name: body.get(name, default) for name, default in FIXED.items()}
    private = vpcs.free_address(vpc) if balancer['network'] == 'INTERNAL' else None
    vpcs.join(vpc, 'load_balancers', add('load_balancers', balancer), private)
    later(activate, balancer, private or vpcs.public_address())
    return {'load_balancer': view('load_balancers', balancer)}


@route('PUT', 'load_balancers/{lb_id}')
def replace(call, key):
    balancer, body = find('load_balancers', key), call.body
    require(balancer['status'] != 'new', "Load Balancer can't be updated while it processes previous actions", 403)
    require(body['region'] == balancer['region']['slug'], 'region cannot be changed')
    for name, default in (FIXED | {'vpc_uuid': balancer['vpc_uuid']}).items():
        require(body.get(name, default) == balancer[name], f'{name} cannot be changed')
    balancer |= configuration(body, balancer['vpc_uuid'], balancer)
    return {'load_balancer': view('load_balancers', balancer)}


@route('DELETE', 'load_balancers/{lb_id}', 204)
def delete(_, key):
    find('load_balancers', key)
    del world.objects['load_balancers/' + key]
    later(vpcs.release, 'load_balancers/' + key)
