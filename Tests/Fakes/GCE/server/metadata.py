"""The metadata server of each instance, and the proxy that puts it at its usual address."""
import http.client
import json
import re
from urllib.parse import unquote, urlsplit

from . import identity
from .instances import attributes, has_guest_attributes
from .links import every, name_of, project_of, scope_of
from .web import Answer
from .world import PROJECTS, world


class Verbatim(dict):
    """A directory whose keys are data, and so keep their spelling in recursive answers."""


def answer(status, text='', kind='application/text'):
    return Answer(status, text.encode(), {'Metadata-Flavor': 'Google', 'Content-Type': kind, 'Server': 'Metadata Server for VM'})


def tree(path, instance):
    project, zone = project_of(path), name_of(scope_of(path))
    home = 'projects/' + PROJECTS[project]
    accounts = Verbatim({name: {'aliases': ['default'], 'email': account['email'], 'scopes': account.get('scopes', [])}
                         for account in instance.get('serviceAccounts', ()) for name in ('default', account['email'])})
    interfaces = [{'ip': interface['networkIP'], 'network': f"{home}/networks/{name_of(interface['network'])}", 'mtu': 1460, 'forwarded-ips': [],
                   'access-configs': [{'external-ip': config['natIP'], 'type': config['type']} for config in interface.get('accessConfigs', ())]}
                  for interface in instance['networkInterfaces']]
    return {
        'instance': {
            'name': name_of(path), 'id': int(instance['id']), 'hostname': f'{name_of(path)}.{zone}.c.{project}.internal',
            'zone': f'{home}/zones/{zone}', 'machine-type': f"{home}/machineTypes/{name_of(instance['machineType'])}",
            'attributes': Verbatim(attributes(instance)), 'tags': instance['tags'].get('items', []), 'network-interfaces': interfaces,
            'disks': [{'device-name': disk['deviceName'], 'index': disk['index'], 'mode': disk['mode'], 'type': disk['type']} for disk in instance['disks']],
            'scheduling': {'preemptible': str(instance['scheduling']['preemptible']).upper()}, 'service-accounts': accounts},
        'project': {'project-id': project, 'numeric-project-id': int(PROJECTS[project]), 'attributes': Verbatim()}}


def camel_cased(node):
    if isinstance(node, list):
        return [camel_cased(item) for item in node]
    if not isinstance(node, dict):
        return node
    return {name if isinstance(node, Verbatim) else re.sub(r'-(\w)', lambda found: found[1].upper(), name): camel_cased(item)
            for name, item in node.items()}


def guest_attribute(request, path, instance, name):
    if not has_guest_attributes(instance):
        return answer(403, 'Guest attributes endpoint access is disabled.')
    stored = world.guest_attributes.setdefault(path, {})
    if request.verb == 'PUT':
        if not re.fullmatch(r'[-\w]+/[-\w]{1,128}', name) or len(request.data) > 262144:
            return answer(400, 'A guest attribute needs a namespace, a key, and at most 256 KiB.')
        stored[name] = request.data.decode()
    if name in stored:
        return answer(200, stored.pop(name) if request.verb == 'DELETE' else stored[name])
    keys = [key.split('/')[1] + '\n' for key in stored if key.startswith(name + '/')]
    return answer(200, ''.join(keys)) if keys else answer(404, 'Not Found')


def token(instance):
    account, text = instance['serviceAccounts'][0], 'ya29.c.' + instance['id']
    world.tokens[text] = {'email': account['email'], 'scopes': account.get('scopes', [])}
    return answer(200, json.dumps({'access_token': text, 'expires_in': 3599, 'token_type': 'Bearer'}), 'application/json')


def read(request, node, parts):
    for part in parts:
        children = {str(index): item for index, item in enumerate(node)} if isinstance(node, list) else node
        if not isinstance(children, dict) or part not in children:
            return answer(404, 'Not Found')
        node = children[part]
    directory = isinstance(node, dict) or isinstance(node, list) and node and isinstance(node[0], dict)
    if directory and request.query.get('recursive', '').lower() == 'true' or request.query.get('alt') == 'json' or parts[-1:] == ['tags']:
        return answer(200, json.dumps(camel_cased(node)), 'application/json')
    if directory:
        entries = node.items() if isinstance(node, dict) else enumerate(node)
        return answer(200, ''.join(f"{name}{'/' if isinstance(item, (dict, list)) else ''}\n" for name, item in entries))
    return answer(200, ''.join(item + '\n' for item in node) if isinstance(node, list) else str(node))


def respond(request):
    _, address, *parts = (unquote(part) for part in request.path.split('/') if part)
    found = [(path, instance) for path, instance in every('instances').items()
             if any(interface.get('networkIP') == address for interface in instance.get('networkInterfaces', ()))]
    if found and not parts:
        return answer(200, 'computeMetadata/\n')
    if request.headers.get('Metadata-Flavor') != 'Google' or 'X-Forwarded-For' in request.headers:
        return answer(403, 'Missing Metadata-Flavor:Google header, or the request was forwarded.')
    if not found or parts[:2] != ['computeMetadata', 'v1']:
        return answer(404, 'Not Found')
    (path, instance), parts = found[0], parts[2:]
    if parts[:2] == ['instance', 'guest-attributes']:
        return guest_attribute(request, path, instance, '/'.join(parts[2:]))
    if request.verb != 'GET':
        return answer(405, 'Method Not Allowed')
    root = tree(path, instance)
    if parts[:2] + parts[3:] == ['instance', 'service-accounts', 'token'] and parts[2] in root['instance']['service-accounts']:
        return token(instance)
    if parts[:2] + parts[3:] == ['instance', 'service-accounts', 'identity'] and parts[2] in root['instance']['service-accounts']:
        if not request.query.get('audience'):
            return answer(400, 'non-empty audience parameter required')
        return answer(200, identity.token(path, instance, request.query))
    return read(request, root, parts)


def proxy(base):
    url = urlsplit(base)

    def forward(request):
        connection = http.client.HTTPConnection(url.netloc)
        try:
            headers = {name: request.headers[name] for name in ('Metadata-Flavor', 'X-Forwarded-For') if name in request.headers}
            connection.request(request.verb, f"{url.path.rstrip('/')}/metadata/{request.peer}{request.target}", request.data, headers)
            response = connection.getresponse()
            return answer(response.status, response.read().decode(), response.headers['Content-Type'])
        except OSError as error:
            return answer(503, str(error))
        finally:
            connection.close()
    return forward
