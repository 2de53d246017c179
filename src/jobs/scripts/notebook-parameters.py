"""Prints as JSON the cell that sets the parameters of a notebook, each with the type of its default.

The arguments are the notebook, and the parameters as NAME=VALUE. No code of the notebook runs, and values stay data.
Without parameters, it prints the name and default of each one for expected-programs.ts.
"""

from __future__ import annotations

import ast
import contextlib
import json
import math
import re
import sys
from typing import NamedTuple, NoReturn

MAGIC = re.compile(r"^[%!].*", re.MULTILINE)
R_ASSIGNMENT = re.compile(r"^([A-Za-z.][\w.]*) *(?:<-|=) *(.*)", re.MULTILINE)
TRUE = ("true", "t", "yes", "y", "on", "1")
FALSE = ("false", "f", "no", "n", "off", "0")
ANNOTATIONS = {"list": [], "dict": {}, "str": "", "bool": False, "float": 0.0, "int": 0}
# Stands for a default that is no literal, so that its type is unknown.
COMPUTED = object()
# The beginning of a default in R, and a value of its type. A tuple stands for a list of R, and [0] for a vector of integers.
R_TYPES = {
    r"(TRUE|FALSE|T|F)\b": False,
    r"(NULL|NA)\b": None,
    r"(c\( *)?-?\d+L? *:|c\( *-?\d+L *(, *-?\d+L *)*\)|integer\(": [0],
    r"(c|character|numeric|logical)\(": [],
    r"list\( *[^=(),]+=": {},
    r"list\(": (),
    r"-?\d+L\b": 0,
    r"-?Inf\b|NA_real_": 0.0,
}


class Default(NamedTuple):
    # A value of the parameter's type.
    example: object
    source: str = ""
    # Whether a text parameter may be None.
    is_optional: bool = False


def fail(sentence: str) -> NoReturn:
    print(f"atelier: {sentence}", file=sys.stderr)
    sys.exit(126)


def literal(source: str | ast.expr | None) -> object:
    """Returns the value of a Python literal, and COMPUTED for anything else."""
    try:
        return ast.literal_eval(source) if source else None
    except (ValueError, TypeError, SyntaxError):
        return COMPUTED


def python_defaults(cell: str) -> dict[str, Default]:
    try:
        nodes = list(ast.walk(ast.parse(MAGIC.sub("", cell))))
    except SyntaxError as error:
        fail(f'The cell with the tag "parameters" is not valid Python: {error}')
    names = [node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)]
    defaults = dict.fromkeys(names, Default(COMPUTED))
    for node in nodes:
        if isinstance(node, ast.Assign):
            default = Default(literal(node.value), ast.unparse(node.value))
            defaults.update({target.id: default for target in node.targets if isinstance(target, ast.Name)})
        elif isinstance(node, ast.AnnAssign) and isinstance(node.target, ast.Name):
            words = re.findall(r"\w+", ast.unparse(node.annotation).lower())
            typical = (ANNOTATIONS[word] for word in words if word in ANNOTATIONS)
            source = ast.unparse(node.value) if node.value else ""
            is_optional = source == "None" or "none" in words or "optional" in words
            defaults[node.target.id] = Default(next(typical, literal(node.value)), source, is_optional)
    return defaults


def r_defaults(cell: str) -> dict[str, Default]:
    def example(source: str) -> object:
        value = next((value for pattern, value in R_TYPES.items() if re.match(pattern, source)), literal(source))
        return float(value) if type(value) is int and not re.match(r"-?\d+L", source) else value

    return {name: Default(example(source), source.strip()) for name, source in R_ASSIGNMENT.findall(cell)}


def number(text: str) -> int | float:
    for kind in (int, float):
        with contextlib.suppress(ValueError):
            return kind(text)
    raise ValueError("a number such as 0.05 or 5e-8")


def collection(text: str, default: list | tuple | dict) -> object:
    try:
        found = json.loads(text)
    except ValueError:
        found = literal(text)
    if isinstance(default, dict):
        if isinstance(found, dict):
            return found
        raise ValueError('a dictionary such as {"a": 1}')
    if isinstance(found, (list, tuple)):
        return tuple(found) if isinstance(default, tuple) else list(found)
    raise ValueError('a list such as ["A", "B"] or [1, 2]')


def typed(text: str, default: object, is_optional: bool) -> object:
    """Returns a value of the default's type. Raises a ValueError that says what would fit."""
    if isinstance(default, str):
        return None if is_optional and text == "None" else text
    if text in ("None", "NULL"):
        return None
    if isinstance(default, bool):
        if text.lower() not in TRUE + FALSE:
            raise ValueError("true or false")
        return text.lower() in TRUE
    if isinstance(default, (int, float)):
        return float(number(text)) if isinstance(default, float) else number(text)
    if isinstance(default, (list, tuple, dict)):
        return collection(text, default)
    # The default has no type that we know. Unlike papermill, this keeps the leading zeros of a code.
    if re.fullmatch(r"-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?", text):
        return number(text)
    if text.startswith(("[", "{")):
        return collection(text, [] if text.startswith("[") else {})
    return {"true": True, "false": False}.get(text.lower(), text)


def as_python(value: object) -> str:
    return f'float("{value}")' if isinstance(value, float) and not math.isfinite(value) else repr(value)


def as_r(value: object, has_integers: bool = False) -> str:
    """Writes a value in R. Whole numbers are doubles as with papermill, unless the default has integers, which overflow."""
    if isinstance(value, (list, tuple)):
        is_vector = isinstance(value, list) and not any(isinstance(item, (list, dict)) for item in value)
        items = ("NA" if item is None and is_vector else as_r(item, has_integers) for item in value)
        return f"{'c' if is_vector else 'list'}({', '.join(items)})"
    if isinstance(value, dict):
        return f"list({', '.join(f'{as_r(str(key))} = {as_r(each)}' for key, each in value.items())})"
    if value is None or isinstance(value, bool):
        return "NULL" if value is None else str(value).upper()
    if isinstance(value, int):
        return f"{value}L" if has_integers and abs(value) < 2**31 else str(value)
    if isinstance(value, float):
        return repr(value).replace("inf", "Inf").replace("nan", "NaN")
    return json.dumps(str(value), ensure_ascii=False)


def read(path: str) -> tuple[str, list[str]]:
    """Returns the language of a notebook, and its cells with the tag `parameters`."""
    try:
        with open(path, encoding="utf-8-sig") as file:
            notebook = json.load(file)
        about = notebook["metadata"]
        language = about.get("kernelspec", {}).get("language") or about.get("language_info", {}).get("name")
        cells = [cell for cell in notebook["cells"] if "parameters" in cell["metadata"].get("tags", [])]
        return (language or "python").lower(), ["".join(cell["source"]) for cell in cells]
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        fail(f"The file is not a valid notebook: {error}")


def main(path: str, *given: str) -> None:
    language, cells = read(path)
    if not given and not cells:
        print("atelier-parameters []")
        return
    if language not in ("python", "r"):
        fail(f"Only notebooks in Python and R take parameters, and this one is in {language}.")
    if len(cells) != 1:
        fail(f'The notebook needs one cell with the tag "parameters" for the defaults, but it has {len(cells)}.')
    defaults = (r_defaults if language == "r" else python_defaults)(cells[0])
    if not given:
        print(
            "atelier-parameters",
            json.dumps([{"name": name, "default": default.source} for name, default in defaults.items()]),
        )
        return
    lines = ["# Parameters"]
    for name, text in dict(each.split("=", 1) for each in given).items():
        if name not in defaults:
            fail(f"The notebook has no parameter {name}. It has: {', '.join(defaults) or 'none'}")
        example, _, is_optional = defaults[name]
        try:
            value = typed(text, example, is_optional)
        except ValueError as right:
            fail(f"The parameter {name} must be {right}, but it is '{text}'.")
        if isinstance(value, str) and (example is COMPUTED or isinstance(literal(text), list)):
            why = "is computed" if example is COMPUTED else "is a text"
            print(f"atelier: Warning: The parameter {name} is one text, because its default {why}.", file=sys.stderr)
        has_integers = type(example) is int or example == [0]
        lines.append(f"{name} = {as_r(value, has_integers) if language == 'r' else as_python(value)}")
    print(json.dumps("\n".join(lines) + "\n"))


main(*sys.argv[1:])
