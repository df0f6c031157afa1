"""Regional passthrough load balancers: health checks, backend services, target pools and forwarding rules."""
from . import addresses
from .errors import check, required
from .kinds import Kind, defaults
from .links import PREFIX, find, path_of, refer
from .networks import check_ports

PROBES = {'TCP': 80, 'SSL': 443, 'HTTP': 80, 'HTTPS': 443, 'HTTP2': 443, 'GRPC': 80}


class HealthChecks(Kind):
    collection, noun = 'healthChecks', 'healthCheck'
    used_by = ('backendServices',)

    def prepare(self, path, item, old):
        kind = required(item, 'type')
        probes = [name for name in PROBES if name.lower() + 'HealthCheck' in item]
        check(probes == [kind], 'type', kind, 'Exactly the health check of this type must be specified.')
        probe = defaults(item[kind.lower() + 'HealthCheck'], **({} if kind == 'GRPC' else {'proxyHeader': 'NONE'}))
        if probe.get('portSpecification', 'USE_FIXED_PORT') == 'USE_FIXED_PORT':
            check(1 <= probe.setdefault('port', PROBES[kind]) <= 65535, 'port', probe['port'], 'Must be between 1 and 65535.')
        if kind.startswith('HTTP'):
            defaults(probe, requestPath='/')
        defaults(item, checkIntervalSec=5, timeoutSec=5, healthyThreshold=2, unhealthyThreshold=2)
        check(item['timeoutSec'] <= item['checkIntervalSec'], 'timeoutSec', item['timeoutSec'], 'Must not be greater than checkIntervalSec.')


class BackendServices(Kind):
    collection, noun = 'backendServices', 'backendService'
    used_by = ('forwardingRules',)
    fixed = ('loadBalancingScheme', 'network')
    fingerprinted = True

    def prepare(self, path, item, old):
        defaults(item, description='', loadBalancingScheme='EXTERNAL', protocol='TCP', timeoutSec=30, sessionAffinity='NONE',
                 connectionDraining={'drainingTimeoutSec': 0})
        scheme = item['loadBalancingScheme']
        check(scheme in ('INTERNAL', 'EXTERNAL'), 'loadBalancingScheme', scheme, 'The fake has passthrough load balancers only.')
        check(item['protocol'] in ('TCP', 'UDP', 'UNSPECIFIED'), 'protocol', item['protocol'], f'Not valid for the scheme {scheme}.')
        if 'network' in item:
            check(scheme == 'INTERNAL', 'network', item['network'], 'Only an INTERNAL backend service can have a network.')
            item['network'] = refer(path, item['network'], 'networks', 'network')
        check(len(item.get('healthChecks', ())) == 1, 'healthChecks', '', 'Exactly one health check must be specified.')
        item['healthChecks'] = [refer(path, item['healthChecks'][0], 'healthChecks', 'healthChecks[0]')]
        backends = item.get('backends', ())
        for backend in backends:
            backend['group'] = refer(path, required(backend, 'group'), 'instanceGroups', 'backends.group')
            mode = backend.get('balancingMode', 'UTILIZATION')
            check(mode == 'CONNECTION', 'backends.balancingMode', mode, f'Balancing mode must be CONNECTION for an {scheme} backend service.')
            for field in ('capacityScaler', 'maxConnections', 'maxConnectionsPerInstance', 'maxRate', 'maxUtilization'):
                check(field not in backend, 'backends.' + field, backend.get(field), 'Not supported by passthrough load balancers.')
        check(len({backend['group'] for backend in backends}) == len(backends), 'backends', '', 'Duplicate instance groups in backends.')

    def references(self, item):
        return [item.get('network'), *item.get('healthChecks', ()), *(backend.get('group') for backend in item.get('backends', ()))]


class HttpHealthChecks(Kind):
    collection, noun = 'httpHealthChecks', 'httpHealthCheck'
    used_by = ('targetPools',)


class TargetPools(Kind):
    collection, noun = 'targetPools', 'targetPool'
    used_by = ('forwardingRules',)

    def prepare(self, path, item, old):
        item['healthChecks'] = [refer(path, url, 'httpHealthChecks', 'healthChecks') for url in item.get('healthChecks', ())]

    def references(self, item):
        return item.get('healthChecks', [])


class ForwardingRules(Kind):
    collection, noun = 'forwardingRules', 'forwardingRule'
    changeable = ('networkTier', 'allowGlobalAccess')
    fingerprinted = labelled = True
    labels_at_insert = False

    def prepare(self, path, item, old):
        if old:
            return
        defaults(item, description='', loadBalancingScheme='EXTERNAL', IPProtocol='TCP', networkTier='PREMIUM')
        scheme = item['loadBalancingScheme']
        if 'target' in item:
            item['target'] = refer(path, item['target'], 'targetPools', 'target')
        else:
            item['backendService'] = refer(path, required(item, 'backendService'), 'backendServices', 'backendService')
            service = find(path_of(item['backendService']))
            check(service['loadBalancingScheme'] == scheme, 'loadBalancingScheme', scheme, "Must be the backend service's scheme.")
            check(service['protocol'] in (item['IPProtocol'], 'UNSPECIFIED'), 'IPProtocol', item['IPProtocol'], "Must be the backend service's protocol.")
        self.prepare_ports(item)
        if scheme == 'INTERNAL':
            item['subnetwork'] = refer(path, required(item, 'subnetwork'), 'subnetworks', 'subnetwork')
            network = find(path_of(item['subnetwork']))['network']
            item['network'] = refer(path, item.get('network', network), 'networks', 'network')
            check(item['network'] == network, 'network', item['network'], "Must be the subnetwork's network.")
        else:
            for field in ('network', 'subnetwork', 'allowGlobalAccess'):
                check(not item.get(field), field, item.get(field), 'The field is for internal load balancing only.')
        address = item.get('IPAddress', '')
        if '/' in address:
            reservation = find(path_of(refer(path, address, 'addresses', 'IPAddress')))
            check(reservation['addressType'] == scheme, 'IPAddress', address, f'Must be an {scheme} address.')
            address = reservation['address']
        shareable = address in addresses.reserved() and (scheme == 'EXTERNAL' or find(addresses.reserved()[address]).get('purpose') == 'SHARED_LOADBALANCER_VIP')
        item['IPAddress'] = addresses.claim('IPAddress', address, item.get('subnetwork'), () if shareable else addresses.attached())

    def prepare_ports(self, item):
        given = [field for field in ('ports', 'portRange', 'allPorts') if item.get(field)]
        check(len(given) == 1, 'ports', given, 'Exactly one of ports, portRange and allPorts must be specified.')
        check(len(item.get('ports', ())) <= 5, 'ports', item.get('ports'), 'At most 5 ports can be specified.')
        for port in item.get('ports', ()):
            check_ports('ports', port)
        if ports := item.get('portRange'):
            check(item['loadBalancingScheme'] == 'EXTERNAL', 'portRange', ports, 'An internal forwarding rule has ports or allPorts.')
            check_ports('portRange', ports)
            item['portRange'] = ports if '-' in ports else f'{ports}-{ports}'

    def references(self, item):
        return [item.get('backendService'), item.get('target'), item.get('network'), item.get('subnetwork'), PREFIX + addresses.reserved().get(item.get('IPAddress'), '')]

    def inserted(self, path, item):
        addresses.note_user(item['IPAddress'], path, True)

    def removed(self, path, item):
        addresses.note_user(item.get('IPAddress'), path, False)
