"""Nova's metadata service, and the proxy that puts it at its usual address."""
import base64
import http.client
from ipaddress import ip_network
from urllib.parse import urlsplit

from .web import Answer, json_answer
from .world import every, find

VERSIONS = ('2012-08-10', '2013-04-04', '2013-10-17', '2015-10-15', '2016-06-30', '2016-10-06', '2017-02-22', '2018-08-27', '2020-10-14', 'latest')


def plain(text, status=200):
    return Answer(status, text.encode(), {'Content-Type': 'text/plain; charset=UTF-8'})


def meta_data(server):
    data = {'uuid': server['id'], 'name': server['name'], 'hostname': server['OS-EXT-SRV-ATTR:hostname'] + '.novalocal', 'launch_index': 0,
            'availability_zone': server['OS-EXT-AZ:availability_zone'], 'project_id': server['tenant_id'], 'devices': [], 'dedicated_cpus': []}
    if server['metadata']:
        data['meta'] = server['metadata']
    if pair := find('keypairs', server['key_name']):
        data |= {'public_keys': {pair['name']: pair['public_key']}, 'keys': [{'name': pair['name'], 'type': 'ssh', 'data': pair['public_key']}]}
    return data


def network_data(server):
    data = {'links': [], 'networks': [], 'services': []}
    for port in every('ports', device_id=server['id']):
        link = 'tap' + port['id'][:11]
        data['links'].append({'id': link, 'vif_id': port['id'], 'type': 'ovs', 'mtu': find('networks', port['network_id'])['mtu'],
                              'ethernet_mac_address': port['mac_address']})
        for fixed in port['fixed_ips']:
            subnet = find('subnets', fixed['subnet_id'])
            network = {'id': f"network{len(data['networks'])}", 'link': link, 'network_id': port['network_id'], 'type': f"ipv{subnet['ip_version']}"}
            if subnet['enable_dhcp']:
                network['type'] += '_dhcp'
            else:
                network |= {'ip_address': fixed['ip_address'], 'netmask': str(ip_network(subnet['cidr']).netmask),
                            'routes': [{'network': '0.0.0.0', 'netmask': '0.0.0.0', 'gateway': subnet['gateway_ip']}]}
            data['networks'].append(network)
            data['services'] += [{'type': 'dns', 'address': address} for address in subnet['dns_nameservers']]
    return data


def files(server):
    found = {'meta_data.json': json_answer(meta_data(server)), 'network_data.json': json_answer(network_data(server)),
             'vendor_data.json': json_answer({}), 'vendor_data2.json': json_answer({'static': {}})}
    if server['user_data']:
        found['user_data'] = Answer(200, base64.b64decode(server['user_data']), {'Content-Type': 'text/plain; charset=UTF-8'})
    return found


def respond(request):
    """Serves /metadata/ADDRESS/PATH."""
    parts = [part for part in request.path.split('/') if part]
    servers = [server for port in every('ports') if any([fixed['ip_address']] == parts[1:2] for fixed in port['fixed_ips'])
               and (server := find('servers', port['device_id']))]
    match parts[2:] if servers and request.verb == 'GET' else None:
        case ['openstack']:
            return plain('\n'.join(VERSIONS))
        case ['openstack', version] if version in VERSIONS:
            return plain('\n'.join(files(servers[0])))
        case ['openstack', version, name] if version in VERSIONS and name in files(servers[0]):
            return files(servers[0])[name]
    return plain('404 Not Found', 404)


def proxy(base):
    url = urlsplit(base)

    def forward(request):
        connection = (http.client.HTTPSConnection if url.scheme == 'https' else http.client.HTTPConnection)(url.netloc)
        try:
            connection.request(request.verb, f"{url.path.rstrip('/')}/metadata/{request.peer}{request.target}", request.data)
            response = connection.getresponse()
            return Answer(response.status, response.read(), {'Content-Type': response.headers['Content-Type']})
        except OSError as error:
            return plain(str(error), 503)
        finally:
            connection.close()
    return forward
