"""Instances and the attachment of disks."""
import collections
from functools import partial

from . import addresses, catalogue, kinds, quotas
from .access import account_path, require, require_acting_as
from .calls import handles
from .compute import check_fingerprint
from .errors import Failure, check, required
from .kinds import Kind, action, defaults, note
from .links import (
    PREFIX,
    find,
    in_use,
    name_of,
    parse,
    path_of,
    project_of,
    refer,
    region_of,
    scope_of,
)
from .templates import prepare_attachment, prepare_properties, prepared_metadata
from .world import Delay, digest, pruned, world


def attributes(instance):
    return {item.get('key'): item.get('value', '') for item in instance.get('metadata', {}).get('items', ())}


def has_guest_attributes(instance):
    return world.settings['guestAttributes'] and attributes(instance).get('enable-guest-attributes', '').upper() in ('TRUE', 'Y', 'YES', '1')


def free_disk(path, source):
    url = refer(path, source, 'disks', 'source')
    check(scope_of(url) == scope_of(path), 'source', source, "The disk must be in the instance's zone.")
    if users := find(path_of(url)).get('users'):
        raise in_use(path_of(url), path_of(users[0]))
    return url


def new_disk(path, attachment):
    given = attachment['initializeParams']
    name = given.get('diskName') or name_of(path) + (f"-{attachment['index']}" if attachment['index'] else '')
    return kinds.build(f'{scope_of(path)}/disks/{name}', {
        'sizeGb': given.get('diskSizeGb'), 'type': given.get('diskType'), 'sourceImage': given.get('sourceImage'), 'labels': given.get('labels')})


def machine_type(path, text):
    found = catalogue.machine_types(project_of(path)).get(parse(path, text, 'machineTypes', 'machineType'))
    if not found or scope_of(found['selfLink']) != scope_of(path):
        raise Failure(400, 'invalid', f"Invalid value for field 'resource.machineType': '{text}'. "
                                      f"Machine type with name '{name_of(text)}' does not exist in zone '{name_of(scope_of(path))}'.")
    return found


class Instances(Kind):
    collection, noun = 'instances', 'instance'
    labelled = fingerprinted = True

    def prepare(self, path, item, old):
        prepare_properties(path, item)
        machine = machine_type(path, item['machineType'])
        item['machineType'] = machine['selfLink']
        for account in item.get('serviceAccounts', ()):
            if not account_path(account['email']):
                raise Failure(400, 'externalResourceNotFound', f"The resource '{account['email']}' of type 'serviceAccount' was not found.", late=True)
        for attachment in item['disks']:
            if 'source' in attachment:
                attachment['source'] = free_disk(path, attachment['source'])
            else:
                disk = attachment['initializeParams'] = new_disk(path, attachment)  # until `inserted` stores it
                check(disk.get('architecture') in (None, machine['architecture']), 'disks', disk.get('architecture'),
                      "The boot disk's architecture must be the machine type's.")
        if world.settings['stockout']:
            message = (f"The zone '{scope_of(path)}' does not have enough resources available to fulfill the request.  "
                       'Try a different zone, or try again later.')
            raise Failure(503, 'zoneResourcePoolExhausted', message, late=True)
        quotas.check(path, self.needs(path, item))
        for interface in item['networkInterfaces']:
            automatic = f"{PREFIX}projects/{project_of(path)}/regions/{region_of(path)}/subnetworks/{name_of(interface['network'])}"
            defaults(interface, subnetwork=automatic, stackType='IPV4_ONLY')
            used = addresses.attached() if 'networkIP' in interface else ()
            interface['networkIP'] = addresses.claim('networkIP', interface.get('networkIP'), interface['subnetwork'], used)
            for config in interface.get('accessConfigs', ()):
                config['natIP'] = addresses.claim('natIP', config.get('natIP'), None, addresses.attached() if 'natIP' in config else ())
        item['tags'] = item.get('tags', {}) | {'fingerprint': digest(item.get('tags'))}
        defaults(item, status='PROVISIONING', cpuPlatform='Unknown CPU Platform', deletionProtection=False, startRestricted=False)

    def needs(self, path, item):
        total = collections.Counter(quotas.needs(path, item))
        for attachment in item['disks']:
            if disk := attachment.get('initializeParams'):
                total.update(quotas.needs(disk['selfLink'], disk))
        return total

    def references(self, item):
        return [*(disk.get('source') for disk in item.get('disks', ())),
                *(interface.get(field) for interface in item.get('networkInterfaces', ()) for field in ('network', 'subnetwork'))]

    def inserted(self, path, item):
        for attachment in item['disks']:
            if disk := attachment.pop('initializeParams', None):
                kinds.store(path_of(disk['selfLink']), disk | {'status': 'READY'})
                attachment['source'] = disk['selfLink']
            note_attached(path, attachment)

    def completed(self, path, item):
        if item.get('status') == 'PROVISIONING':
            item |= {'status': 'RUNNING', 'lastStartTimestamp': item.get('creationTimestamp')}

    def removed(self, path, item):
        world.guest_attributes.pop(path, None)
        for attachment in item.get('disks', ()):
            note(attachment.get('source'), 'users', PREFIX + path, False)
            if attachment.get('autoDelete'):
                kinds.remove(path_of(attachment.get('source', '')))
        for group, members in world.members.items():
            if name_of(path) in members and scope_of(group) == scope_of(path) or group in world.stuck:
                world.waking.setdefault(group, Delay(2))


def note_attached(path, attachment):
    defaults(attachment, interface='SCSI', diskSizeGb=find(path_of(attachment['source']))['sizeGb'])
    note(attachment['source'], 'users', PREFIX + path, True)


def attach(path, attachment):
    free_disk(path, attachment['source'])  # another instance may have won the race
    disks = world.objects[path]['disks']
    index = min(set(range(len(disks) + 1)) - {disk['index'] for disk in disks})
    note_attached(path, prepare_attachment(index, attachment))
    kinds.change(path, {'disks': [*disks, attachment]})


@action('instances', 'attachDisk')
def attach_disk(call, instance):
    source = parse(call.path, required(call.body, 'source'), 'disks', 'source')
    require(call, 'compute.disks.use', source)
    require_acting_as(call, instance)
    attachment = pruned(call.body) | {'source': free_disk(call.path, source)}
    name = attachment.get('deviceName')
    check(all(disk['deviceName'] != name for disk in instance['disks']), 'deviceName', name, 'The device name is in use.')
    return partial(attach, call.path, attachment)


def detach(path, attachment):
    note(attachment['source'], 'users', PREFIX + path, False)
    kinds.change(path, {'disks': [disk for disk in world.objects[path]['disks'] if disk != attachment]})


@action('instances', 'detachDisk')
def detach_disk(call, instance):
    name = call.parameters['deviceName']
    attachment = next((disk for disk in instance['disks'] if disk['deviceName'] == name), None)
    if not attachment:
        raise Failure(400, 'invalidUsage', f"No attached disk found with device name '{name}'", late=True)
    check(not attachment['boot'], 'deviceName', name, 'To detach the boot disk, the instance must be in TERMINATED state.')
    return partial(detach, call.path, attachment)


@action('instances', 'setMetadata')
def set_metadata(call, instance):
    require_acting_as(call, instance)
    check_fingerprint(call.body.get('fingerprint'), instance['metadata']['fingerprint'], 'Supplied fingerprint does not match current metadata fingerprint.')
    return partial(kinds.change, call.path, {'metadata': prepared_metadata(call.body)})


@handles('compute.instances', 'getGuestAttributes')
def get_guest_attributes(call):
    if not has_guest_attributes(find(call.path)):
        raise Failure(400, 'badRequest', 'Guest attributes endpoint access is disabled.')
    stored = world.guest_attributes.get(call.path, {})
    answer = {'kind': 'compute#guestAttributes', 'selfLink': f'{PREFIX}{call.path}/guestAttributes'}
    key, query = call.parameters.get('variableKey'), call.parameters.get('queryPath', '')
    if key in stored:
        return answer | {'variableKey': key, 'variableValue': stored[key]}
    items = [dict(zip(('namespace', 'key'), name.split('/')), value=value) for name, value in sorted(stored.items())
             if not query or name == query or name.startswith(query.rstrip('/') + '/')]
    if key or not items:
        raise Failure(404, 'notFound', f"The resource '{key or query}' of type 'Guest Attribute' was not found.")
    return answer | {'queryPath': query, 'queryValue': {'items': items}}


@handles('compute.instances', 'getSerialPortOutput')
def get_serial_port_output(call):
    find(call.path)
    text = f'Booting from Hard Disk 0...\r\n{name_of(call.path)} login: '
    return {'kind': 'compute#serialPortOutput', 'contents': text, 'start': '0', 'next': str(len(text)), 'selfLink': f'{PREFIX}{call.path}/serialPort'}
