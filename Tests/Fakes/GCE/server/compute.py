"""Compute Engine's methods, as far as they are the same for every kind."""
import re
from functools import partial

from . import catalogue, kinds, operations, quotas
from .access import require, require_acting_as
from .calls import handles
from .errors import Failure, check, invalid, not_found, required
from .kinds import ACTIONS, KINDS, OUTPUT_ONLY, kind_of
from .labels import check_labels, check_name
from .links import (
    PREFIX,
    REGIONS,
    ZONES,
    check_ready,
    collection_of,
    every,
    find,
    in_use,
    name_of,
    path_of,
    scope_of,
)
from .queries import listing, page
from .world import below, pruned, world

PERMISSIONS = {'insert': 'create', 'aggregatedList': 'list', 'patch': 'update', 'wait': 'get', 'listManagedInstances': 'get', 'listErrors': 'get'}
METHOD_NAMES = {'healthChecks': 'regionHealthChecks', 'backendServices': 'regionBackendServices'}


def admit(call):
    """Checks the location and the method's own permission."""
    for field, known in (('zone', ZONES), ('region', REGIONS)):
        if field in call.parameters and call.parameters[field] not in known:
            if call.kind == field + 's':
                raise not_found(call.path)
            raise Failure(400, 'invalid', f"Invalid value for field '{field}': '{call.parameters[field]}'. Unknown {field}.")
    if call.method['httpMethod'] == 'POST' and call.action != 'insert' or call.action in ('listErrors', 'getGuestAttributes', 'getSerialPortOutput'):
        call.path = call.path.rpartition('/')[0]
    if call.action == 'insert':
        check_name('name', required(call.body, 'name'))
        call.path += '/' + call.body['name']
    verb = PERMISSIONS.get(call.action, call.action)
    if call.kind == 'instanceGroupManagers' and verb not in ('create', 'get', 'list', 'delete'):
        verb = 'update'
    if call.project not in catalogue.FAMILIES:
        require(call, f'compute.{call.kind}.{verb}', 'projects/' + call.project if verb == 'list' else call.path)


def list_answer(call, items):
    name = call.method['response']['$ref']
    return {'kind': f'compute#{name[0].lower()}{name[1:]}', 'id': call.path, 'selfLink': PREFIX + call.path} | items


def inventory(call):
    if call.kind == 'machineTypes':
        return catalogue.machine_types(call.project)
    if call.kind == 'zones':
        return catalogue.zones(call.project)
    if call.kind == 'regions':
        return {path: region | {'quotas': quotas.report(call.project, name_of(path))}
                for path, region in catalogue.regions(call.project).items() if path.startswith(call.path)}
    return every(name_of(call.path), call.project) if call.action == 'aggregatedList' else below(call.path)


def list_plain(call):
    if call.parameters.get('zone') in world.settings['unreachableZones']:
        raise Failure(503, 'backendError', 'The service is currently unavailable.')
    return list_answer(call, listing(call, 'items', {path: item for path, item in inventory(call).items() if path.startswith(call.path + '/')}))


def list_aggregated(call):
    collection = name_of(call.path)
    shown, more = page(call, inventory(call))
    zonal = collection in ('disks', 'instances', 'instanceGroups', 'instanceGroupManagers', 'machineTypes')
    scopes = {}
    for path, item in shown.items():
        scopes.setdefault(scope_of(path).split('/', 2)[2], {collection: []})[collection].append(item)
    for scope in ['zones/' + zone for zone in ZONES] if zonal else ['regions/' + region for region in REGIONS]:
        scopes.setdefault(scope, {'warning': {'code': 'NO_RESULTS_ON_PAGE', 'message': f"There are no results for scope '{scope}' on this page.",
                                              'data': [{'key': 'scope', 'value': scope}]}})
    for zone in world.settings['unreachableZones'] if zonal else ():
        scopes['zones/' + zone] = {'warning': {'code': 'UNREACHABLE', 'message': f"The scope 'zones/{zone}' is unreachable."}}
    return list_answer(call, {'items': scopes} | more)


def get_provided(call):
    if item := inventory(call).get(call.path):
        return item
    raise not_found(call.path)


def check_fingerprint(given, current, what='Invalid fingerprint.'):
    if (given or '').replace('-', '+').replace('_', '/') != current:
        raise Failure(412, 'conditionNotMet', what)


def insert(call):
    item = kinds.build(call.path, call.body)
    template = world.objects.get(path_of(item.get('instanceTemplate', '')), {})
    require_acting_as(call, template.get('properties', item))
    operations.injected_failure(call)
    kinds.store(call.path, item)
    return partial(kinds.change, call.path, {})


def delete(call, _):
    kinds.check_unused(call.path)
    if call.kind == 'instanceGroupManagers':
        kinds.check_unused(call.path.replace('/instanceGroupManagers/', '/instanceGroups/'))
    if call.kind == 'instanceGroups' and (manager := call.path.replace('/instanceGroups/', '/instanceGroupManagers/')) in world.objects:
        raise in_use(call.path, manager)
    return partial(kinds.remove, call.path)


def modify(call, old):
    kind = kind_of(call.path)
    if kind.fingerprinted and ('fingerprint' in call.body or call.kind != 'forwardingRules'):
        check_fingerprint(required(call.body, 'fingerprint'), old.get('fingerprint'))
    given = {name: value for name, value in call.body.items() if name not in OUTPUT_ONLY}
    kept = {name: old[name] for name in (*OUTPUT_ONLY, 'name') if name in old}
    item = pruned(kinds.merged(old if call.action == 'patch' else kept, given))
    kind.prepare(call.path, item, old)
    changes = {name: item.get(name) for name in old | item if old.get(name) != item.get(name)}
    for name, value in changes.items():
        allowed = name not in ('name', *kind.fixed) and (kind.changeable is None or name in kind.changeable)
        check(allowed, name, value, 'The field cannot be modified.')
    return partial(kinds.change, call.path, changes)


def set_labels(call, item):
    check_labels(call.body.get('labels'))
    check_fingerprint(call.body.get('labelFingerprint'), item.get('labelFingerprint'), 'Labels fingerprint either invalid or resource labels have changed')
    return partial(kinds.change, call.path, {'labels': call.body.get('labels')})


def plan(call):
    if call.kind in ('firewalls', 'routers') and call.action in ('insert', 'delete'):
        network = call.body.get('network') or world.objects.get(call.path, {}).get('network', 'default')
        require(call, 'compute.networks.updatePolicy', f'projects/{call.project}/global/networks/{name_of(network)}')
    if call.action == 'insert':
        return insert(call)
    item = find(call.path)
    check_ready(call.path)
    effect = ACTIONS[collection_of(call.path), call.action](call, item)
    operations.injected_failure(call)
    return effect


def mutate(call):
    request_id = call.parameters.get('requestId')
    if request_id is not None and (not re.fullmatch(r'[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}', request_id) or not request_id.strip('0-')):
        raise invalid('requestId', request_id, 'Must be a UUID other than zero.')
    if (call.project, request_id) in world.request_ids:
        return world.operations[world.request_ids[call.project, request_id]]
    try:
        path = operations.start(call, call.path, plan(call))
    except Failure as failure:
        if not failure.late:
            raise
        path = operations.start(call, call.path, None, failure)
    if request_id:
        world.request_ids[call.project, request_id] = path
    return world.operations[path]


def register():
    """Runs after every kind is known. The discovery document decides which of these methods a kind has."""
    for collection, kind in KINDS.items():
        prefix = 'compute.' + METHOD_NAMES.get(collection, collection)
        handles(prefix, 'get')(lambda call: find(call.path))
        handles(prefix, 'list')(list_plain)
        handles(prefix, 'insert')(mutate)
        handles('compute.' + collection, 'aggregatedList')(list_aggregated)
        ACTIONS[collection, 'delete'] = delete
        if kind.labelled:
            ACTIONS[collection, 'setLabels'] = set_labels
        if collection not in ('disks', 'instances'):
            ACTIONS[collection, 'patch'] = ACTIONS[collection, 'update'] = modify
    for collection, name in ACTIONS:
        handles('compute.' + METHOD_NAMES.get(collection, collection), name)(mutate)
    for name in ('regions', 'zones', 'machineTypes'):
        handles('compute.' + name, 'get')(get_provided)
        handles('compute.' + name, 'list')(list_plain)
    for name in ('global', 'region', 'zone'):
        handles(f'compute.{name}Operations', 'get wait')(lambda call: operations.poll(call.path))
    handles('compute.healthChecks', 'list')(list_plain)  # the global ones, which the cloud controller makes
    handles('compute.healthChecks', 'insert delete')(mutate)
    handles('compute.autoscalers', 'list')(list_plain)  # gcloud asks before it deletes a group
    handles('compute.machineTypes', 'aggregatedList')(list_aggregated)
    handles('compute.images', 'get getFromFamily')(lambda call: catalogue.image(call.path))
    handles('compute.projects', 'get')(lambda call: catalogue.project(call.project) | {'quotas': quotas.report(call.project)})
