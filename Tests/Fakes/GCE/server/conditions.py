"""The part of CEL that Google documents for the conditions of role bindings.

An attribute that a resource lacks is None, and so is what depends on it; that never grants access.
"""
import functools
import operator
import re
from datetime import datetime

from .errors import bad

TOKEN = re.compile(r'''"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|&&|\|\||[=!<>]=|\w+|\S''')
ATTRIBUTES = {'resource.name': 'string', 'resource.type': 'name', 'resource.service': 'name', 'request.time': 'time'}
EQUALITIES = {'==': operator.eq, '!=': operator.ne}
ORDERS = {'<': operator.lt, '<=': operator.le, '>': operator.gt, '>=': operator.ge}


def extract(text, template):
    before, after = re.split(r'{\w+}', template)
    found = re.search(re.escape(before) + ('(.*?)' + re.escape(after) if after else '(.*)'), text)
    return found[1] if found else ''


FUNCTIONS = {'startsWith': ('bool', str.startswith), 'endsWith': ('bool', str.endswith), 'extract': ('string', extract)}


def refuse(why):
    raise bad(f'Condition expression compilation failed. Debug message: {why}')


def applied(function, *operands):
    def evaluate(attributes):
        values = [operand(attributes) for operand in operands]
        return None if None in values else function(*values)
    return evaluate


class Parser:
    """Each rule returns a type and a function of the attributes."""

    def __init__(self, text):
        self.tokens = TOKEN.findall(text)

    def take(self, *choices):
        return self.tokens.pop(0) if self.tokens and (not choices or self.tokens[0] in choices) else ''

    def expect(self, token):
        if not self.take(token):
            refuse(f"expected '{token}'")

    def literal(self):
        token = self.take()
        if len(token) < 2 or token[0] not in '"\'':
            refuse(f"expected a string, found '{token}'")
        return re.sub(r'\\(.)', r'\1', token[1:-1])

    def argument(self):
        self.expect('(')
        text = self.literal()
        self.expect(')')
        return text

    def joined(self, joint, rule, decisive):
        terms = [rule()]
        while self.take(joint):
            terms.append(rule())
        if len(terms) == 1:
            return terms[0]
        if any(kind != 'bool' for kind, _ in terms):
            refuse(f"found no matching overload for '{joint}'")

        def evaluate(attributes):
            values = [term(attributes) for _, term in terms]
            return decisive if decisive in values else None if None in values else not decisive
        return 'bool', evaluate

    def expression(self):
        return self.joined('||', lambda: self.joined('&&', self.comparison, False), True)

    def comparison(self):
        kind, left = self.negation()
        symbol = self.take(*EQUALITIES, *ORDERS)
        if not symbol:
            return kind, left
        other, right = self.negation()
        if not ({kind, other} == {'time'} if symbol in ORDERS else {kind, other} <= {'string', 'name'}):
            refuse(f"found no matching overload for '{symbol}'")
        return 'bool', applied((EQUALITIES | ORDERS)[symbol], left, right)

    def negation(self):
        if not self.take('!'):
            return self.calls()
        kind, operand = self.negation()
        if kind != 'bool':
            refuse("found no matching overload for '!'")
        return kind, applied(operator.not_, operand)

    def calls(self):
        kind, value = self.primary()
        while self.take('.'):
            name = self.take()
            if name not in FUNCTIONS or kind != 'string':
                refuse(f"undeclared reference to '{name}'")
            kind, function = FUNCTIONS[name]
            argument = self.argument()
            if name == 'extract' and len(re.findall(r'{\w+}', argument)) != 1:
                refuse('an extraction template has one identifier in braces')
            value = applied(function, value, lambda _, argument=argument: argument)
        return kind, value

    def primary(self):
        if self.take('('):
            inner = self.expression()
            self.expect(')')
            return inner
        if word := self.take('true', 'false'):
            return 'bool', lambda _: word == 'true'
        if self.take('timestamp'):
            text = self.argument()
            if not re.fullmatch(r'\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[-+]\d\d:\d\d)', text):
                refuse(f"invalid timestamp '{text}'")
            return 'time', lambda _: datetime.fromisoformat(text)
        if self.tokens and self.tokens[0][0] in '"\'':
            text = self.literal()
            return 'string', lambda _: text
        name = self.take() + self.take('.') + self.take()
        if name == 'api.getAttribute':
            refuse('API attributes for Cloud Storage are supported only in Credential Access Boundaries')
        if name not in ATTRIBUTES:
            refuse(f"undeclared reference to '{name}'")
        return ATTRIBUTES[name], lambda attributes: attributes[name]


@functools.cache
def compile_condition(text):
    parser = Parser(text)
    if sum(token in ('&&', '||', '!') for token in parser.tokens) > 12:
        refuse('a condition may have at most 12 logic operators')
    kind, evaluate = parser.expression()
    if parser.tokens or kind != 'bool':
        refuse('the condition is not one boolean expression')
    return evaluate
