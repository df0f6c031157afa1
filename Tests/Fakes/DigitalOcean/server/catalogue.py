"""The account, and the regions, sizes and images on offer."""
import copy

from .calls import page, route
from .errors import not_found, require
from .world import world

BOTH = ['nyc1', 'fra1']
SIZES = {
    slug: {'slug': slug, 'vcpus': cpus, 'memory': memory, 'disk': disk, 'transfer': 4.0, 'price_monthly': price,
           'price_hourly': round(price / 672, 5), 'regions': regions, 'available': True, 'description': 'Basic'}
    for slug, cpus, memory, disk, price, regions in (
        ('s-1vcpu-512mb-10gb', 1, 512, 10, 4.0, BOTH), ('s-1vcpu-1gb', 1, 1024, 25, 6.0, BOTH), ('s-1vcpu-2gb', 1, 2048, 50, 12.0, BOTH),
        ('s-2vcpu-2gb', 2, 2048, 60, 18.0, BOTH), ('s-2vcpu-4gb', 2, 4096, 80, 24.0, BOTH), ('s-2vcpu-4gb-amd', 2, 4096, 80, 28.0, BOTH),
        ('s-4vcpu-8gb', 4, 8192, 160, 48.0, BOTH), ('s-8vcpu-16gb', 8, 16384, 320, 96.0, BOTH), ('c-2', 2, 4096, 25, 42.0, ['nyc1']))}
REGIONS = {
    slug: {'slug': slug, 'name': name, 'available': True, 'features': ['backups', 'ipv6', 'metadata', 'install_agent', 'storage'],
           'sizes': [size['slug'] for size in SIZES.values() if slug in size['regions']]}
    for slug, name in (('nyc1', 'New York 1'), ('fra1', 'Frankfurt 1'))}
IMAGES = [
    {'id': number, 'slug': slug, 'name': name, 'distribution': distribution, 'type': 'base', 'public': True, 'regions': BOTH,
     'created_at': '2026-01-01T00:00:00Z', 'min_disk_size': 7, 'size_gigabytes': 0.5, 'description': f'{distribution} {name}', 'tags': [],
     'status': 'available'}
    for number, slug, distribution, name in (
        (190000012, 'debian-12-x64', 'Debian', '12 x64'), (190000013, 'debian-13-x64', 'Debian', '13 x64'),
        (190002404, 'ubuntu-24-04-x64', 'Ubuntu', '24.04 (LTS) x64'))]


def region(slug):
    require(slug in REGIONS, 'You specified an invalid region.')
    return copy.deepcopy(REGIONS[slug])


def image(key):
    return next((copy.deepcopy(item) for item in IMAGES if str(key) in (item['slug'], str(item['id']))), None)


@route('GET', 'account')
def account(_):
    return {'account': {
        'droplet_limit': world.settings['dropletLimit'], 'floating_ip_limit': 3, 'email': 'operator@example.com', 'name': 'Operator',
        'uuid': '0f5c1f0e-6d1a-4c53-9d0b-000000000001', 'email_verified': True, 'status': 'active', 'status_message': '',
        'team': {'uuid': '0f5c1f0e-6d1a-4c53-9d0b-000000000002', 'name': 'My Team'}}}


@route('GET', 'regions')
def list_regions(call):
    return page(call, 'regions', list(REGIONS.values()))


@route('GET', 'sizes')
def list_sizes(call):
    return page(call, 'sizes', list(SIZES.values()))


@route('GET', 'images')
def list_images(call):
    none = call.query.get('private') == 'true' or call.query.get('type') == 'application' or 'tag_name' in call.query
    return page(call, 'images', [] if none else IMAGES)


@route('GET', 'images/{image_id}')
def get_image(_, key):
    if not (found := image(key)):
        raise not_found()
    return {'image': found}
