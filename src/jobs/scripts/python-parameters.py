"""Prints the parameters of a Quarto document with Python as YAML, each with the type of its default.

The arguments are the document, and the parameters as NAME=VALUE. No code of the document runs.
"""

from __future__ import annotations

import ast
import json
import re
import sys

CELL = re.compile(r"^[ \t]*```+ *\{python[^}]*\}[^\n]*\n(.*?)^[ \t]*```", re.MULTILINE | re.DOTALL)
TAG = re.compile(r"^[ \t]*# ?\|[ \t]*(tags:.*|-[ \"']*)\bparameters\b", re.MULTILINE)
MAGIC = re.compile(r"^[%!].*", re.MULTILINE)
TRUE = ("true", "t", "yes", "y", "on", "1")
FALSE = ("false", "f", "no", "n", "off", "0")


def warn(sentence: str) -> None:
    print(f"atelier: Warning: {sentence}", file=sys.stderr)


def literal(node: ast.expr | None) -> object:
    """Returns the value of a literal, and None for any other expression."""
    try:
        return node and ast.literal_eval(node)
    except (ValueError, TypeError):
        return None


def defaults_in(document: str) -> dict[str, object]:
    """Returns the variables of the first cell with the tag `parameters`."""
    cell = next((code for code in CELL.findall(document) if TAG.search(code)), "")
    try:
        nodes = list(ast.walk(ast.parse(MAGIC.sub("", cell))))
    except SyntaxError:
        return {}
    names = [node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)]
    defaults: dict[str, object] = dict.fromkeys(names)
    for node in nodes:
        if isinstance(node, (ast.Assign, ast.AnnAssign)):
            for target in node.targets if isinstance(node, ast.Assign) else [node.target]:
                if isinstance(target, ast.Name):
                    defaults[target.id] = literal(node.value)
    return defaults


def as_number(text: str) -> str:
    if re.fullmatch(r"[-+]?\d+", text):
        return str(int(text))
    try:
        number = float(text.replace(".inf", "inf"))
    except ValueError:
        raise ValueError("a number such as 0.05 or 5e-8") from None
    return re.sub("inf|nan", r".\g<0>", f"{number:.17e}")


def as_yaml(name: str, text: str, default: object) -> str:
    """Returns a value in YAML. Raises a ValueError that says what would fit the default."""
    if isinstance(default, str):
        # Quarto's own way to give a text is in quotes.
        return text if text.startswith(('"', "'", "[")) else json.dumps(text, ensure_ascii=False)
    if text in ("null", "~"):
        return text
    if isinstance(default, bool):
        if text.lower() not in TRUE + FALSE:
            raise ValueError("true or false")
        return json.dumps(text.lower() in TRUE)
    if isinstance(default, (int, float)):
        return as_number(text)
    if re.search(r"(^|[\[,] *)0\d+ *($|[\],])", text):
        warn(f'The parameter {name} loses its leading zeros. For a text, put quotes into the value, such as "007".')
    is_bare_list = isinstance(default, (list, tuple)) and not text.startswith("[")
    return f"[{text}]" if is_bare_list else text


def main(path: str, *given: str) -> None:
    with open(path, encoding="utf-8-sig", errors="replace") as file:
        defaults = defaults_in(file.read())
    for name, text in dict(each.split("=", 1) for each in given).items():
        if name not in defaults:
            known = ", ".join(defaults) or 'none in a cell with the tag "parameters"'
            warn(f"The document has no parameter {name}. It has: {known}")
        try:
            print(f'"{name}": {as_yaml(name, text, defaults.get(name))}')
        except ValueError as right:
            print(f"atelier: The parameter {name} must be {right}, but it is '{text}'.", file=sys.stderr)
            sys.exit(126)


main(*sys.argv[1:])
