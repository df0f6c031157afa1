"""Instance templates, and the properties that they share with instances."""
import re

from . import catalogue
from .access import default_account
from .errors import Failure, check, required
from .kinds import Kind, defaults
from .labels import check_labels, check_name
from .links import PREFIX, find, name_of, parse, path_of, project_of, refer
from .world import digest


def prepared_metadata(metadata):
    items = metadata.get('items', [])
    for item in items:
        check(re.fullmatch(r'[-a-zA-Z0-9_]{1,128}', item.get('key', '')), 'metadata.items.key', item.get('key'), 'Not a valid key.')
        size = len(item.get('value', '').encode())
        if size > 262144:
            message = f"Value for field 'resource.metadata.items[].value' is too large: maximum size 262144 character(s); actual size {size}."
            raise Failure(413, 'fieldSizeTooLarge', message, complaint=True)
    check(len({item['key'] for item in items}) == len(items), 'metadata', '', 'Metadata has duplicate keys.')
    check(sum(len((item['key'] + item.get('value', '')).encode()) for item in items) <= 524288, 'metadata', '', 'Metadata is larger than 512 KB.')
    return {'kind': 'compute#metadata', 'fingerprint': digest(items)} | ({'items': items} if items else {})


def prepare_scheduling(machine):
    scheduling = machine.setdefault('scheduling', {})
    spot = scheduling.get('provisioningModel') == 'SPOT' or scheduling.get('preemptible', False)
    defaults(scheduling, onHostMaintenance='TERMINATE' if spot else 'MIGRATE', automaticRestart=not spot, preemptible=spot, provisioningModel='STANDARD')
    if spot:
        fits = scheduling['onHostMaintenance'] == 'TERMINATE' and not scheduling['automaticRestart'] and scheduling['preemptible']
        check(fits, 'scheduling', scheduling, 'A Spot VM is preemptible, and can neither migrate nor restart automatically.')
    elif name_of(machine['machineType']).startswith('e2-'):
        check(scheduling['onHostMaintenance'] == 'MIGRATE', 'scheduling', scheduling,
              'e2 instances do not support onHostMaintenance=TERMINATE unless they are preemptible.')


def prepare_interface(path, index, interface):
    if 'subnetwork' in interface:
        interface['subnetwork'] = refer(path, interface['subnetwork'], 'subnetworks', 'networkInterfaces.subnetwork')
        subnetwork = find(path_of(interface['subnetwork']))
        defaults(interface, network=subnetwork['network'])
    interface['network'] = refer(path, interface.get('network', 'global/networks/default'), 'networks', 'networkInterfaces.network')
    if 'subnetwork' in interface:
        check(interface['network'] == subnetwork['network'], 'networkInterfaces.subnetwork', interface['subnetwork'], 'Not in the network.')
        names = [entry.get('rangeName') for entry in subnetwork.get('secondaryIpRanges', ())]
        for alias in interface.get('aliasIpRanges', ()):
            check(alias.get('subnetworkRangeName') in (None, *names), 'networkInterfaces.aliasIpRanges', alias, 'No such secondary range.')
    else:
        check(find(path_of(interface['network'])).get('autoCreateSubnetworks'), 'networkInterfaces', '',
              'Subnetwork should be specified for custom subnetmode network')
    defaults(interface, kind='compute#networkInterface', name=f'nic{index}')
    check(len(interface.get('accessConfigs', ())) < 2, 'networkInterfaces.accessConfigs', '', 'At most one access config is supported.')
    for config in interface.get('accessConfigs', ()):
        defaults(config, kind='compute#accessConfig', type='ONE_TO_ONE_NAT', name='external-nat', networkTier='PREMIUM')


def prepare_attachment(index, disk):
    return defaults(disk, kind='compute#attachedDisk', type='PERSISTENT', mode='READ_WRITE', index=index, deviceName=f'persistent-disk-{index}',
                    boot=False, autoDelete=False)


def prepare_properties(path, machine):
    required(machine, 'machineType')
    check_labels(machine.get('labels'))
    tags = machine.get('tags', {}).get('items', ())
    check(len(tags) <= 64 and len(set(tags)) == len(tags), 'tags', tags, 'At most 64 tags are allowed, each once.')
    for tag in tags:
        check_name('tags.items', tag)
    machine['metadata'] = prepared_metadata(machine.get('metadata', {}))
    defaults(machine, canIpForward=False)
    prepare_scheduling(machine)
    for index, interface in enumerate(required(machine, 'networkInterfaces')):
        prepare_interface(path, index, interface)
    for index, disk in enumerate(required(machine, 'disks')):
        prepare_attachment(index, disk)
        check(disk['boot'] == (index == 0), 'disks', '', 'The first disk, and no other, must be the boot disk.')
        check(('source' in disk) != ('initializeParams' in disk), 'disks', '', 'A disk has either a source or initializeParams.')
        check(index or 'source' in disk or 'sourceImage' in disk['initializeParams'], 'disks', '', 'The boot disk needs a source.')
    check(len(machine.get('serviceAccounts', ())) < 2, 'serviceAccounts', '', 'At most one service account is supported.')
    for account in machine.get('serviceAccounts', ()):
        if required(account, 'email') == 'default' and '/instances/' in path:
            account['email'] = default_account(project_of(path))
        for scope in account.get('scopes', ()):
            check(scope.startswith('https://'), 'serviceAccounts.scopes', scope, 'A scope is a URL.')


class InstanceTemplates(Kind):
    collection, noun = 'instanceTemplates', 'instanceTemplate'
    used_by = ('instanceGroupManagers',)

    def prepare(self, path, item, old):
        defaults(item, description='')
        machine = required(item, 'properties')
        prepare_properties(path, machine)
        check('/' not in machine['machineType'], 'properties.machineType', machine['machineType'], 'Must be a name, not a URL.')
        for disk in machine['disks']:
            parameters = disk.get('initializeParams', {})
            check_labels(parameters.get('labels'))
            check(parameters.get('diskType', 'pd-standard') in catalogue.DISK_TYPES, 'properties.disks.initializeParams.diskType',
                  parameters.get('diskType'), 'Must be the name of a disk type.')
            if 'sourceImage' in parameters:
                parameters['sourceImage'] = PREFIX + parse(path, parameters['sourceImage'], 'images', 'properties.disks.initializeParams.sourceImage')
                catalogue.image(path_of(parameters['sourceImage']))
