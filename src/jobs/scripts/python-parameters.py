"""Prints the parameters of a Quarto document with Python as YAML, each with the type of its default.

The arguments are the document, and the parameters as NAME=VALUE. No code of the document runs. Without parameters, it
prints the name and default of each one for expected-programs.ts. That works for any report, and needs PyYAML.
"""

from __future__ import annotations

import ast
import json
import re
import sys
from pathlib import Path
from typing import NamedTuple

CELL = re.compile(r"^[ \t]*```+ *\{python[^}]*\}[^\n]*\n(.*?)^[ \t]*```", re.MULTILINE | re.DOTALL)
TAG = re.compile(r"^[ \t]*# ?\|[ \t]*(tags:.*|-[ \"']*)\bparameters\b", re.MULTILINE)
FRONT_MATTER = re.compile(r"^---[ \t]*\n(.*?)^(?:---|\.\.\.)[ \t]*$", re.MULTILINE | re.DOTALL)
MAGIC = re.compile(r"^[%!].*", re.MULTILINE)
TRUE = ("true", "t", "yes", "y", "on", "1")
FALSE = ("false", "f", "no", "n", "off", "0")


class Default(NamedTuple):
    value: object = None
    source: str = ""
    # Whether the annotation allows None.
    is_optional: bool = False


def warn(sentence: str) -> None:
    print(f"atelier: Warning: {sentence}", file=sys.stderr)


def literal(node: ast.expr | None) -> object:
    """Returns the value of a literal, and None for any other expression."""
    try:
        return node and ast.literal_eval(node)
    except (ValueError, TypeError):
        return None


def defaults_in(document: str) -> dict[str, Default]:
    """Returns the variables of the first cell with the tag `parameters`."""
    cell = next((code for code in CELL.findall(document) if TAG.search(code)), "")
    try:
        nodes = list(ast.walk(ast.parse(MAGIC.sub("", cell))))
    except SyntaxError:
        return {}
    names = [node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)]
    defaults = dict.fromkeys(names, Default())
    for node in nodes:
        if isinstance(node, (ast.Assign, ast.AnnAssign)):
            annotation = ast.dump(node.annotation) if isinstance(node, ast.AnnAssign) else ""
            source = ast.get_source_segment(MAGIC.sub("", cell), node.value) if node.value else None
            default = Default(literal(node.value), source or "", bool(re.search("value=None|Optional", annotation)))
            for target in node.targets if isinstance(node, ast.Assign) else [node.target]:
                if isinstance(target, ast.Name):
                    defaults[target.id] = default
    return defaults


def params_in(header: str) -> dict[str, str]:
    """Returns the `params` of a text in YAML, with their defaults as texts."""
    import yaml

    def describe(default: object) -> str:
        if isinstance(default, dict) and "value" in default:
            return describe(dict(default)["value"])
        return default if isinstance(default, str) else json.dumps(default, ensure_ascii=False)

    params = (yaml.load(header, yaml.BaseLoader) or {}).get("params") or {}
    return {name: describe(default) for name, default in params.items()}


def print_declared(path: Path, document: str) -> None:
    """Prints nothing for a Quarto document without parameters, because Quarto passes on any name."""
    is_quarto = path.suffix.lower() == ".qmd"
    settings = [
        folder / name for folder in reversed(path.parents) for name in ("_quarto.yml", "_quarto.yaml", "_metadata.yml")
    ]
    headers = [file.read_text("utf-8-sig") for file in settings if is_quarto and file.is_file()]
    declared = {
        name: text
        for header in headers + FRONT_MATTER.findall(document)[:1]
        for name, text in params_in(header).items()
    }
    if is_quarto:
        declared.update({name: default.source for name, default in defaults_in(document).items()})
    if declared or not is_quarto:
        print("atelier-parameters", json.dumps([{"name": name, "default": text} for name, text in declared.items()]))


def as_number(text: str) -> str:
    if re.fullmatch(r"[-+]?\d+", text):
        return str(int(text))
    try:
        number = float(text.replace(".inf", "inf"))
    except ValueError:
        raise ValueError("a number such as 0.05 or 5e-8") from None
    return re.sub("inf|nan", r".\g<0>", f"{number:.17e}")


def as_yaml(name: str, text: str, default: object, is_optional: bool) -> str:
    """Returns a value in YAML. Raises a ValueError that says what would fit the default."""
    if text == "None" and (is_optional or not isinstance(default, str)):
        return "null"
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
        document = file.read()
    if not given:
        print_declared(Path(path), document)
    defaults = defaults_in(document)
    for name, text in dict(each.split("=", 1) for each in given).items():
        if name not in defaults:
            known = ", ".join(defaults) or 'none in a cell with the tag "parameters"'
            warn(f"The document has no parameter {name}. It has: {known}")
        value, _, is_optional = defaults.get(name, Default())
        try:
            print(f'"{name}": {as_yaml(name, text, value, is_optional)}')
        except ValueError as right:
            print(f"atelier: The parameter {name} must be {right}, but it is '{text}'.", file=sys.stderr)
            sys.exit(126)


main(*sys.argv[1:])
