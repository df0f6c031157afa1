"""Zonal persistent disks."""
from functools import partial

from . import catalogue, kinds, quotas
from .errors import check, required
from .kinds import Kind, action, defaults
from .links import PREFIX, name_of, parse, scope_of


class Disks(Kind):
    collection, noun = 'disks', 'disk'
    used_by = ('instances',)
    labelled = True

    def prepare(self, path, item, old):
        kind = parse(path, item.get('type', scope_of(path) + '/diskTypes/pd-standard'), 'diskTypes', 'type')
        check(name_of(kind) in catalogue.DISK_TYPES and scope_of(kind) == scope_of(path), 'type', kind, "Must be a disk type of the disk's zone.")
        item['type'] = PREFIX + kind
        if 'sourceImage' in item:
            image = catalogue.image(parse(path, item['sourceImage'], 'images', 'sourceImage'))
            item |= {'sourceImage': image['selfLink'], 'sourceImageId': image['id'], 'architecture': image['architecture']}
            size = item.setdefault('sizeGb', image['diskSizeGb'])
            check(int(size) >= int(image['diskSizeGb']), 'sizeGb', size, f"Requested disk size cannot be smaller than the image size ({image['diskSizeGb']} GB)")
        defaults(item, sizeGb='500', status='CREATING', physicalBlockSizeBytes='4096')
        least = 10 if name_of(kind).startswith('pd-') else 4
        check(least <= int(item['sizeGb']) <= 65536, 'sizeGb', item['sizeGb'], f'Disk size must be between {least} GB and 65536 GB.')
        for field in ('provisionedIops', 'provisionedThroughput'):
            check(field not in item or name_of(kind) in ('pd-extreme', 'hyperdisk-balanced'), field, item.get(field), 'Not supported by the disk type.')

    def completed(self, path, item):
        item['status'] = 'READY'


@action('disks', 'resize')
def resize(call, disk):
    size = required(call.body, 'sizeGb')
    growth = int(size) - int(disk['sizeGb'])
    check(growth > 0, 'sizeGb', size, f"New disk size '{size}' GiB must be larger than existing size '{disk['sizeGb']}' GiB.")
    quotas.check(call.path, quotas.needs(call.path, disk | {'sizeGb': growth}))
    return partial(kinds.change, call.path, {'sizeGb': size})
