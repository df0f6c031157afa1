"""SSH keys. Names may repeat, keys may not."""
import base64
import hashlib

from .calls import page, route
from .errors import not_found, require
from .world import add, every, new_number, world

TYPES = ('ssh-rsa', 'ssh-dss', 'ssh-ed25519', 'ecdsa-sha2-nistp256', 'ecdsa-sha2-nistp384', 'ecdsa-sha2-nistp521')


def fingerprint(text):
    try:
        kind, encoded = text.split()[:2]
        blob = base64.b64decode(encoded, validate=True)
    except ValueError:
        kind, blob = '', b''
    require(kind in TYPES and blob[4:].startswith(kind.encode()), 'Key invalid, key should be of the format `type key [comment]`')
    return hashlib.md5(blob, usedforsecurity=False).digest().hex(':')


def lookup(identifier):
    return next((key for key in every('account/keys') if str(identifier) in (str(key['id']), key['fingerprint'])), None)


def find(identifier):
    if not (key := lookup(identifier)):
        raise not_found()
    return key


@route('GET', 'account/keys')
def list_keys(call):
    return page(call, 'ssh_keys', every('account/keys'))


@route('POST', 'account/keys', 201)
def create(call):
    text = call.body['public_key'].strip()
    key = {'id': new_number(), 'name': call.body['name'], 'public_key': text, 'fingerprint': fingerprint(text)}
    require(not lookup(key['fingerprint']), 'SSH Key is already in use on your account')
    return {'ssh_key': add('account/keys', key)}


@route('GET', 'account/keys/{ssh_key_identifier}')
def get(_, identifier):
    return {'ssh_key': find(identifier)}


@route('PUT', 'account/keys/{ssh_key_identifier}')
def rename(call, identifier):
    key = find(identifier)
    key['name'] = call.body.get('name', key['name'])
    return {'ssh_key': key}


@route('DELETE', 'account/keys/{ssh_key_identifier}', 204)
def delete(_, identifier):
    del world.objects[f"account/keys/{find(identifier)['id']}"]
