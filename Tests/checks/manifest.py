"""The targets of a checkout's Package.swift."""
import json
import subprocess
import tempfile


class Manifest:
    def __init__(self, root):
        # A build may hold the lock on the usual folder.
        with tempfile.TemporaryDirectory() as scratch:
            package = json.loads(subprocess.check_output(['swift', 'package', '--scratch-path', scratch, 'dump-package'], cwd=root))
        targets = [target for target in package['targets'] if target['type'] != 'test']
        self.paths = {target['name']: target.get('path') or f'Sources/{target["name"]}' for target in targets}
        self.dependencies = {target['name']: {each['byName'][0] for each in target['dependencies'] if 'byName' in each} for target in targets}

    def linked(self, *targets):
        """The targets with all that they depend on."""
        found = set(targets)
        while more := set().union(*(self.dependencies[name] for name in found)) - found:
            found |= more
        return found
