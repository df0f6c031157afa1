"""Checks requests and answers against DigitalOcean's OpenAPI description."""
import functools
import json
import os
import re
from pathlib import Path

from openapi_schema_validator import (
    OAS30ReadValidator,
    OAS30Validator,
    OAS30WriteValidator,
    oas30_format_checker,
)


def load():
    if not (corpus := os.environ.get('KOPS_CORPUS')):
        return None
    document = json.loads(Path(corpus, '../digitalocean/openapi.json').read_bytes())
    schemas, parameters = document['components']['schemas'], document['components']['parameters']
    # The description is wrong in two places: a doubly escaped pattern bars `-` from tags in paths,
    # and three types of record require the fields of CAA.
    parameters['tag_id']['schema']['pattern'] = schemas['tags']['properties']['name']['pattern']
    for kind in ('ns', 'srv', 'txt'):
        part = schemas['domain_record_' + kind]['allOf'][1]
        part['required'] = [name for name in part['required'] if name not in ('flags', 'tag')]
    return document


DOCUMENT = load()


def resolved(node):
    while '$ref' in node:
        node = functools.reduce(dict.__getitem__, node['$ref'].split('/')[1:], DOCUMENT)
    return node


def violations(validator, schema, value, where):
    errors = validator(schema | {'components': DOCUMENT['components']}, format_checker=oas30_format_checker).iter_errors(value)
    return list(dict.fromkeys(f'{where}{error.json_path[1:]}: {shortened(error.message)}' for error in causes(errors)))


def causes(errors):
    """Where no alternative fits, what is wrong with each."""
    for error in errors:
        yield from causes(error.context) if error.context else [error]


def shortened(text):
    return text if len(text) <= 300 else f'{text[:100]}…{text[-200:]}'


def branches(schema):
    schema = resolved(schema)
    yield schema
    for keyword in ('allOf', 'anyOf', 'oneOf'):
        for part in schema.get(keyword, ()):
            yield from branches(part)


def unknown_names(schemas, value, where):
    """The description forbids no name, so a validator would let a misspelt one pass."""
    if not isinstance(value, list | dict):
        return
    parts = [part for schema in schemas for part in branches(schema)]
    if isinstance(value, list):
        for item in value:
            yield from unknown_names([part['items'] for part in parts if 'items' in part], item, where + '[]')
    elif any('properties' in part for part in parts):
        for name, item in value.items():
            if inner := [part['properties'][name] for part in parts if name in part.get('properties', ())]:
                yield from unknown_names(inner, item, f'{where}.{name}')
            else:
                yield f'{where}: unknown name "{name}"'


def typed(schema, text):
    kinds = {part.get('type') for part in branches(schema)}
    if 'integer' in kinds and re.fullmatch(r'-?[0-9]+', text):
        return int(text)
    return {'true': True, 'false': False}.get(text, text) if 'boolean' in kinds else text


def check_request(verb, template, variables, query, body):
    """Two lists of problems: those for which the API refuses a request, and those that it ignores."""
    if not DOCUMENT:
        return [], []
    operation = DOCUMENT['paths'][template][verb.lower()]
    known = {(item['in'], item['name']): item for item in map(resolved, operation.get('parameters', ()))}
    given = {('path', name): text for name, text in variables.items()} | {('query', name): text for name, text in query.items()}
    ignored = [f'{name}: unknown parameter' for place, name in given if (place, name) not in known]
    refused = [f'{key[1]}: required parameter' for key, item in known.items() if item.get('required') and key not in given]
    for key in given.keys() & known.keys():
        schema = known[key]['schema']
        refused += violations(OAS30Validator, schema, typed(schema, given[key]), key[1])
    if 'requestBody' in operation:
        schema = operation['requestBody']['content']['application/json']['schema']
        refused += violations(OAS30WriteValidator, schema, body, 'body')
        ignored += unknown_names([schema], body, 'body')
    elif body:
        ignored.append('the body must be empty')
    return refused, ignored


@functools.lru_cache(maxsize=256)
def check_answer(verb, template, status, data):
    if not DOCUMENT:
        return []
    answers = DOCUMENT['paths'][template][verb.lower()]['responses']
    answer = answers.get(str(status)) or (answers['default'] if status >= 400 else None)
    if not answer:
        return [f'answer: the status {status} is not described']
    if not (content := resolved(answer).get('content')):
        return ['answer: the body must be empty'] if data else []
    schema, value = content['application/json']['schema'], json.loads(data)
    return [*violations(OAS30ReadValidator, schema, value, 'answer'), *unknown_names([schema], value, 'answer')]
