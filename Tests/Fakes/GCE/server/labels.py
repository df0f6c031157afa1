"""The rules for labels, names and network tags."""
import re

from .errors import check

NAME = r'[a-z](?:[-a-z0-9]{0,61}[a-z0-9])?'


def check_name(field, name):
    check(re.fullmatch(NAME, name), field, name, f"Must be a match of regex '{NAME}'")


def check_labels(labels):
    check(len(labels or ()) <= 64, 'labels', '', 'At most 64 labels are allowed.')
    for key, value in (labels or {}).items():
        check(re.fullmatch(r'[a-z][-a-z0-9_]{0,62}', key), 'labels', '', f"Label key '{key}' violates format constraints.")
        check(re.fullmatch(r'[-a-z0-9_]{0,63}', value), 'labels', '', f"Label value '{value}' violates format constraints.")
