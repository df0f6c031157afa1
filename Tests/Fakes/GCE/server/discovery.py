"""Finds a request's method in Google's discovery documents, and checks values against their schemas."""
import functools
import importlib.util
import json
import re
from pathlib import Path
from urllib.parse import unquote

from .errors import Failure, bad

TYPES = {'string': (str,), 'boolean': (bool,), 'integer': (int,), 'number': (int, float), 'array': (list,), 'object': (dict,)}
FORMATS = {'int64': r'-?\d+', 'uint64': r'\d+', 'byte': r'[-\w+/]*={0,2}', 'google-duration': r'-?\d+(\.\d+)?s'}
compiled = functools.cache(re.compile)


@functools.cache
def document(api):
    package = Path(importlib.util.find_spec('googleapiclient').origin).parent
    return json.loads((package / f'discovery_cache/documents/{api}.v1.json').read_bytes())


def methods(resource):
    yield from resource.get('methods', {}).values()
    for child in resource.get('resources', {}).values():
        yield from methods(child)


def segments(path):
    """`a/b:verb` is a, b and :verb."""
    return re.sub(r'(:[a-z][A-Za-z]+)$', r'/\1', path).split('/')


@functools.cache
def routes(api):
    tree = {}
    for method in methods(document(api)):
        node = tree
        template = method.get('flatPath', method['path'])
        for segment in segments(template):
            node = node.setdefault('{}' if segment.startswith('{') else segment, {})
        node[(method['httpMethod'],)] = method, re.findall(r'{\+?(\w+)}', template)
    return tree


def descend(node, parts, verb, values):
    if not parts:
        return (node[(verb,)], values) if (verb,) in node else None
    found = parts[0] in node and descend(node[parts[0]], parts[1:], verb, values)
    if not found and '{}' in node and parts[0][:1] not in ('', ':'):
        found = descend(node['{}'], parts[1:], verb, [*values, unquote(parts[0])])
    return found


def route(api, verb, path):
    """The method, and the variable parts of the path by name."""
    found = descend(routes(api), path.split('/') if api == 'storage' else segments(path), verb, [])
    if not found:
        raise Failure(404, 'notFound', 'The requested URL was not found on this server.', complaint=True)
    (method, names), values = found
    return method, dict(zip(names, values))


def problems(api, schema, value, where, method=None):
    """What is wrong with a value. With the ID of a method it is that method's request, where null stands for absence."""
    schemas, found = document(api)['schemas'], []

    def visit(schema, value, where):
        schema = schemas[schema['$ref']] if '$ref' in schema else schema
        kind = schema.get('type')
        if kind not in TYPES or value is None and method:
            return
        if type(value) not in TYPES[kind]:
            found.append(f'{where}: {value!r:.80} is not of type {kind}')
        elif kind == 'string':
            pattern = FORMATS.get(schema.get('format')) or schema.get('pattern')
            if 'enum' in schema and value not in schema['enum']:
                found.append(f"{where}: '{value}' is none of {schema['enum']}")
            elif pattern and not compiled(pattern).fullmatch(value):
                found.append(f"{where}: '{value:.80}'. Must be a match of regex '{pattern}'")
        elif kind == 'array':
            for item in value:
                visit(schema['items'], item, where + '[]')
        elif kind == 'object':
            properties = schema.get('properties', {})
            for name, item in value.items():
                if inner := properties.get(name) or schema.get('additionalProperties'):
                    visit(inner, item, f'{where}.{name}')
                else:
                    found.append(f'{where}: unknown name "{name}"')
            for name, inner in properties.items() if method else ():
                if 'annotations' in inner and method in inner['annotations'].get('required', ()) and value.get(name) is None:
                    found.append(f'{where}.{name}: required field not specified')

    visit(schema, value, where)
    return found


def parameter_value(schema, text):
    if schema['type'] == 'boolean':
        return {'true': True, 'false': False}.get(text.lower(), text)
    return int(text) if schema['type'] == 'integer' and re.fullmatch(r'-?\d+', text) else text


def check_request(api, method, parameters, body):
    """Returns the parameters with their types."""
    known = document(api)['parameters'] | method.get('parameters', {})
    if api == 'compute' and 'maxResults' in known:  # gcloud sends it, though the pinned document omits it
        known['returnPartialSuccess'] = {'type': 'boolean'}
    found = [f'{name}: unknown parameter' for name in parameters if name not in known]
    found += [f'{name}: required parameter not specified' for name, schema in known.items()
              if schema.get('required') and schema['location'] == 'query' and name not in parameters]
    typed = {name: parameter_value(known[name], text) for name, text in parameters.items() if name in known}
    for name, value in typed.items():
        if (name, value) != ('alt', 'media'):
            found += problems(api, known[name], value, name)
    if 'request' in method:
        found += problems(api, method['request'], body, 'resource', method['id'])
    elif body:
        found.append('the request body must be empty')
    if found:
        raise bad('Invalid value for ' + '; '.join(found))
    return typed


def check_selection(api, schema, selection):
    schema = document(api)['schemas'][schema['$ref']] if '$ref' in schema else schema
    if 'items' in schema:
        return check_selection(api, schema['items'], selection)
    for name, inner in selection.items():
        child = schema.get('properties', {}).get(name) or schema.get('additionalProperties')
        if child:
            check_selection(api, child, inner)
        elif name != '*':
            raise bad(f'Invalid field selection {name}')
