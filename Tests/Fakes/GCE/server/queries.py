"""Filters, pages and partial responses."""
import base64
import json
import re

from .errors import bad, invalid
from .world import world

TOKEN = re.compile(r'''"(?:[^"\\]|\\.)*"|'[^']*'|!=|[()=:]|[^\s()=:!"']+|\S''')
REGEX_TERM = r'''([\w.-]+) +(eq|ne) +("[^"]*"|'[^']*'|%s)'''


def lookup(item, field):
    for name in field.split('.'):
        item = item.get(name) if isinstance(item, dict) else None
    return json.dumps(item) if isinstance(item, (bool, int)) else item


def unquoted(text):
    return text[1:-1] if text[0] in '"\'' else text


def regex_filter(text):
    alone = re.fullmatch(REGEX_TERM % '.+', text)
    bracketed = r'\(' + REGEX_TERM % r'[^\s()]+' + r'\) *'
    if not alone and re.sub(bracketed, '', text):
        raise ValueError
    terms = [(field, operator == 'eq', re.compile(unquoted(value)))
             for field, operator, value in ([alone.groups()] if alone else re.findall(bracketed, text))]
    return lambda item: all(bool(pattern.fullmatch(str(lookup(item, field) or ''))) == wanted for field, wanted, pattern in terms)


def comparison(tokens):
    if tokens[0] == '(':
        tokens.pop(0)
        inner = conjunction(tokens)
        if tokens.pop(0) != ')':
            raise ValueError
        return inner
    field, operator, value = tokens.pop(0), tokens.pop(0), unquoted(tokens.pop(0))
    if operator == ':':
        return lambda item: lookup(item, field) is not None and (value == '*' or value in lookup(item, field))
    if operator not in ('=', '!='):
        raise ValueError
    return lambda item: (lookup(item, field) == value) == (operator == '=')


def conjunction(tokens):
    """OR binds more tightly than AND in Google's filters."""
    groups = [[comparison(tokens)]]
    while tokens and tokens[0] != ')':
        joint = tokens.pop(0) if tokens[0] in ('AND', 'OR') else 'AND'
        if joint == 'AND':
            groups.append([])
        groups[-1].append(comparison(tokens))
    return lambda item: all(any(term(item) for term in group) for group in groups)


def predicate(text):
    try:
        if re.match(r'\(?[\w.-]+ +(eq|ne) ', text):
            return regex_filter(text)
        tokens = TOKEN.findall(text)
        result = conjunction(tokens)
        if not tokens:
            return result
    except (ValueError, IndexError, re.error):
        pass
    raise invalid('filter', text, 'Invalid list filter expression.')


def page(call, items):
    """One page of a dictionary in the order of its keys, and the rest of the answer."""
    asked = call.parameters.get('maxResults') or call.parameters.get('pageSize') or 500
    if call.api == 'compute' and asked > 500:
        raise invalid('maxResults', asked, 'Must be less than or equal to 500')
    try:
        after = base64.b64decode(call.parameters.get('pageToken', ''), validate=True).decode()
    except ValueError:
        raise invalid('pageToken', call.parameters['pageToken'], 'Supplied restart token is invalid.') from None
    text = call.parameters.get('filter', '').strip()
    fits = predicate(text) if text else lambda _: True
    keys = sorted(key for key, item in items.items() if key > after and fits(item))
    shown = keys[:min(asked, world.settings['pageSize'])]
    more = {'nextPageToken': base64.b64encode(shown[-1].encode()).decode()} if len(shown) < len(keys) else {}
    return {key: items[key] for key in shown}, more


def listing(call, name, items):
    shown, more = page(call, items)
    return ({name: list(shown.values())} if shown else {}) | more


def selection(text):
    """`a/b,c(d,e)` as a tree whose leaves are empty."""
    root = {}
    stack, node, previous = [root], root, ','
    for token in re.findall(r'[(),/]|[^\s(),/]+', text):
        if (token in '(),/') == (previous in '(,/') or token == ')' and len(stack) == 1:
            raise bad(f'Invalid field selection {text}')
        if token == '(':
            stack.append(node)
        elif token == ')':
            stack.pop()
        elif token == ',':
            node = stack[-1]
        elif token != '/':
            node = node.setdefault(token, {})
        previous = token
    if len(stack) > 1 or previous in '(,/':
        raise bad(f'Invalid field selection {text}')
    return root


def united(first, second):
    if first is None or second is None:
        return second if first is None else first
    return {name: united(first.get(name), second.get(name)) for name in first | second} if first and second else {}


def select(value, tree):
    if isinstance(value, list):
        return [select(item, tree) for item in value]
    if not tree or not isinstance(value, dict):
        return value
    chosen = {name: select(item, united(tree.get(name), tree.get('*'))) for name, item in value.items() if name in tree or '*' in tree}
    return {name: item for name, item in chosen.items() if item != {}}
