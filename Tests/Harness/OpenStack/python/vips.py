"""An Octavia network driver that makes real VIP ports in Neutron and plugs no amphora."""
import sys

from octavia.network.drivers.neutron.allowed_address_pairs import (
    AllowedAddressPairsDriver,
)
from octavia.network.drivers.noop_driver.driver import NoopNetworkDriver


class Driver(NoopNetworkDriver):
    def __init__(self):
        super().__init__()
        real = AllowedAddressPairsDriver()
        # The API checks the users' IDs; the worker also looks up the networks and ports of amphorae, which do not exist.
        lookups = ('get_network', 'get_subnet', 'get_port') if sys.argv[0].endswith('octavia-api') else ()
        for name in ('allocate_vip', 'deallocate_vip', *lookups):
            setattr(self, name, getattr(real, name))
