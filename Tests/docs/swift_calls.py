"""Reads as much of Swift as it takes to find calls, their arguments, and the text of string literals."""
import re

WORD = re.compile(r'//.*|#+"""[\s\S]*?"""#+|#+".*?"#+|#/.*?/#|(?<=[ (])/[^ /\n](?:\\.|[^/\n])*/(?=[,).\s])|"""[\s\S]*?"""|[\w.$]+|\S')
CLOSERS = {'(': ')', '[': ']', '{': '}'}


class Text(str):
    """A string literal, with a word in capitals or an ellipsis for each interpolation."""


class Group(list):
    """The tokens between two brackets; `name` is the word before them, and `keyword` the one before that."""
    bracket = name = keyword = ''
    start = 0

    def arguments(self):
        """Each as its words before a colon, and the tokens of its value."""
        parts = [[]]
        for token in self:
            parts.append([]) if is_word(token, ',') else parts[-1].append(token)
        for part in filter(None, parts):
            colon = next((n for n in (1, 2) if len(part) > n and is_word(part[n], ':') and is_word(part[n - 1])), 0)
            yield part[:colon], part[colon + 1 if colon else 0:]

    def calls(self):
        """All groups in parentheses below this one."""
        for group in self:
            if isinstance(group, Group):
                yield from [group] * (group.bracket == '(')
                yield from group.calls()


def is_word(token, word=None):
    return type(token) is str and (token == word if word else bool(re.fullmatch(r'\w+', token)))


def parse(source, at=0, closer=None):
    """The tokens from a place up to a closing bracket or the end, and the place behind them."""
    group = Group()
    while match := WORD.search(source, at):
        token, at = match[0], match.end()
        if token == closer:
            break
        if token == '"':
            token, at = literal(source, at)
        elif token in CLOSERS:
            token, at = parse(source, at, CLOSERS[token])
            token.bracket, token.start = match[0], match.start()
            words = [word if type(word) is str else '' for word in ['', ''] + group[-2:]]
            token.keyword, token.name = words[-2], words[-1].split('.')[-1]
        elif token.startswith('//'):
            continue
        group.append(token)
    return group, at


def literal(source, at):
    text = ''
    while source[at] != '"':
        if source.startswith('\\(', at):
            inner, at = parse(source, at + 2, ')')
            name = inner[0].split('.')[-1] if len(inner) == 1 and type(inner[0]) is str else ''
            is_telling = name.isalpha() and name not in ('rawValue', 'string', 'description', 'self')
            text += re.sub('(?<=[a-z])(?=[A-Z])', '_', name).upper() if is_telling else '…'
        else:
            at += source[at] == '\\'
            text += ' ' if source[at - 1:at + 1] == '\\n' else source[at]
            at += 1
    return Text(text), at + 1
