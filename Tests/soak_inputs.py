"""What each long test depends on: its area, the digest of its inputs, and the areas that a change touches."""
import functools
import hashlib
import os
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
CASE = re.compile(r'Tests/e2e/(?:cases|soak|conformance)/([^/]+)/')
SWIFT_MODULE = re.compile(r'Tests/(?:\w+/)?(\w+Tests)/(?:.*\.swift$|Golden/)')
UNTESTED = re.compile(r'.*\.md$|.*\.docc/|docs/|bench/|Tests/(areas|cis/|fuzz/|docs/(elsewhere|error-))|\.ci/|\.git|LICENSE$')
PATHS = {words[0]: tuple(words[1:]) for line in (ROOT / 'Tests/areas').read_text().splitlines() if (words := line.split('#')[0].split())}
AREAS = [name for name in PATHS if name != '-']


def git(*arguments):
    return subprocess.run(['git', *arguments], cwd=ROOT, check=True, capture_output=True, text=True).stdout


def listed(command, *arguments):
    return set(git(command, '-z', *arguments).split('\0')) - {''}


@functools.cache
def contents():
    """Every file of the checkout, with the changes that are not committed."""
    names = listed('ls-files', '--cached', '--others', '--exclude-standard')
    return {name: (ROOT / name).read_bytes() for name in sorted(names) if (ROOT / name).is_file()}


@functools.cache
def file_digest(name):
    return hashlib.sha256(f'{name} {os.access(ROOT / name, os.X_OK)} '.encode() + contents()[name]).digest()


def area_of(case):
    area = contents().get(f'Tests/e2e/cases/{case}/area', b'').decode().strip()
    if area not in (*AREAS, 'soak'):
        sys.exit(f'soak: Tests/e2e/cases/{case}/area must name an area of Tests/areas, or soak')
    return area


def cases_in(area):
    return sorted(run.parent.name for run in ROOT.glob('Tests/e2e/cases/*/run') if area_of(run.parent.name) == area)


@functools.cache
def swift_files_in(area):
    return [name for name, text in contents().items() if SWIFT_MODULE.match(name) and f'.tier(.{area})'.encode() in text]


def module_of(name):
    return SWIFT_MODULE.match(name)[1]


def commands_in(page):
    return b''.join(re.findall(rb'^ *```.*?^ *```', page, re.MULTILINE | re.DOTALL))


def digest(case=None, modules=()):
    """Covers the product, the harness, and one case or some modules of Swift tests, but no other test and no prose."""
    own = b''.join(text for name, text in contents().items() if (found := CASE.match(name)) and found[1] == case)
    total = hashlib.sha256()
    for name, text in contents().items():
        if name.endswith('.md') and b'Tests/docs/' in own:
            total.update(commands_in(text))
        if UNTESTED.match(name):
            continue
        if found := CASE.match(name):
            # A case may borrow files from another.
            counts = found[1] == case or found[0].encode() in own
        elif found := SWIFT_MODULE.match(name):
            counts = found[1] in modules
        elif case:
            counts = not re.match(r'Tests/(packaging/|.*\.swift$)', name)
        else:
            counts = not name.startswith('Tests/e2e/')
        if counts:
            total.update(file_digest(name))
    return total.hexdigest()[:10]


def areas_of(name):
    if UNTESTED.match(name):
        return set()
    if name.startswith('Tests/e2e/cases/') and (found := CASE.match(name)):
        return {area_of(found[1])} if (ROOT / found[0] / 'run').exists() else set()
    if SWIFT_MODULE.match(name) and b'@Test' in contents().get(name, b'@Test'):
        return {area for area in AREAS if name in swift_files_in(area)}
    if named := {area for area, prefixes in PATHS.items() if name.startswith(prefixes)}:
        return named
    if name.startswith('Tests/') and (name.endswith('.swift') or '/Golden/' in name):
        return {area for area in AREAS if swift_files_in(area)}
    return set(AREAS)


def has_other_commands(page, commit):
    before = git('show', f'{commit}:{page}') if git('ls-tree', commit, page) else ''
    return commands_in(before.encode()) != commands_in(contents().get(page, b''))


def commit_of_last_release():
    last = (ROOT / 'Tests/releases/last').read_text().strip()
    return subprocess.check_output([ROOT / 'Tests/releases/commit-of', last], text=True).strip()


def changed_areas(base):
    """The areas for all that differs from a commit; by default from the upstream branch, or else from the last release."""
    for candidate in [base] if base else ['@{upstream}', 'origin/HEAD', commit_of_last_release()]:
        try:
            commit = git('merge-base', 'HEAD', candidate).strip()
        except subprocess.CalledProcessError:
            continue
        names = listed('diff', '--name-only', '--no-renames', commit) | listed('ls-files', '--others', '--exclude-standard')
        touched = set().union(*map(areas_of, names))
        if any(name.endswith('.md') and has_other_commands(name, commit) for name in names):
            touched.add('guides')
        return [area for area in AREAS if area in touched]
    sys.exit(f'soak: this clone has no {base or "upstream branch"}; name the commit to compare with, such as BASE=HEAD')
