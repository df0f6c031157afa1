"""Checks of request bodies. A shape is a type, a set of values, a predicate, a list of one shape, a dict of shapes, or a tuple of choices."""
import ipaddress
import re

from .errors import Malformed

NULL = type(None)


def text(longest=255, shortest=0):
    return lambda value: isinstance(value, str) and shortest <= len(value) <= longest


def matching(pattern):
    return lambda value: isinstance(value, str) and re.fullmatch(pattern, value)


def between(low, high):
    return lambda value: type(value) in (int, str) and re.fullmatch(r'-?\d+', str(value)) and low <= int(value) <= high


def mapping(keys, values):
    return lambda value: isinstance(value, dict) and all(fits(key, keys) and fits(item, values) for key, item in value.items())


def parsed_by(parse):
    def accepts(value):
        try:
            return isinstance(value, str) and parse(value) is not None
        except ValueError:
            return False
    return accepts


UUID = matching(r'[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}')
ADDRESS = parsed_by(ipaddress.ip_address)
CIDR = parsed_by(lambda value: ipaddress.ip_network(value, strict=False))


def fits(value, shape):
    if isinstance(shape, tuple):
        return any(fits(value, choice) for choice in shape)
    if isinstance(shape, list):
        return isinstance(value, list) and all(fits(item, shape[0]) for item in value)
    if isinstance(shape, dict):
        return isinstance(value, dict) and all(name in shape and fits(item, shape[name]) for name, item in value.items())
    if isinstance(shape, set):
        return isinstance(value, str) and value in shape
    return type(value) is shape if isinstance(shape, type) else bool(shape(value))


def check(given, shapes, required=()):
    if not isinstance(given, dict):
        raise Malformed(f'Invalid input: {given!r:.200} is not an object.')
    if unknown := given.keys() - shapes.keys():
        raise Malformed(f"Unrecognized attribute(s) '{', '.join(sorted(unknown))}'")
    for name in required:
        if name not in given:
            raise Malformed(f"Failed to parse request. Required attribute '{name}' not specified")
    for name, value in given.items():
        if not fits(value, shapes[name]):
            raise Malformed(f'Invalid input for field/attribute {name}. Value: {value!r:.200}.')
    return given


def unwrap(request, key, shapes, required=()):
    return check(check(request.body, {key: dict}, [key])[key], shapes, required)
