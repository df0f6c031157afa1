"""The compute hosts of each zone. Hard anti-affinity needs a host for each server of a group."""
HOSTS = {zone: [f'{zone}-{number}' for number in range(8)] for zone in ('nova', 'zone-b', 'zone-c')}
ALL_HOSTS = [host for hosts in HOSTS.values() for host in hosts]
