"""A Cinder driver that stores nothing, and can also extend volumes and make them from images."""
from cinder.tests.fake_driver import FakeLoggingVolumeDriver


class Driver(FakeLoggingVolumeDriver):
    def extend_volume(self, *_):
        pass

    def clone_image(self, *_):
        return None, True

    def _update_volume_stats(self):
        self._stats = {'volume_backend_name': 'nothing', 'vendor_name': 'tests', 'driver_version': '1', 'storage_protocol': 'iSCSI',
                       'total_capacity_gb': 10000, 'free_capacity_gb': 10000, 'reserved_percentage': 0}
