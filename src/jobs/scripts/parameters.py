"""Gives the parameters of a notebook or report the types of their defaults. No code of the document runs.

The arguments are `notebook` or `report`, the document, and the parameters as NAME=VALUE. For a notebook, it prints a new
cell as JSON. For a Quarto document with Python, it prints YAML. Without parameters, it prints the name and default of
each one for expected-programs.ts. That works for any report, and needs PyYAML.
"""

from __future__ import annotations

import ast
import contextlib
import json
import math
import os
import re
import sys
from pathlib import Path
from typing import NamedTuple, NoReturn

MAGIC = re.compile(r"^[%!].*", re.MULTILINE)
QUARTO_CELL = re.compile(r"^[ \t]*```+ *\{python[^}]*\}[^\n]*\n(.*?)^[ \t]*```", re.MULTILINE | re.DOTALL)
QUARTO_TAG = re.compile(r"^[ \t]*# ?\|[ \t]*(tags:.*|-[ \"']*)\bparameters\b", re.MULTILINE)
FRONT_MATTER = re.compile(r"^---[ \t]*\n(.*?)^(?:---|\.\.\.)[ \t]*$", re.MULTILINE | re.DOTALL)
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


def warn(sentence: str) -> None:
    print(f"atelier: Warning: {sentence}", file=sys.stderr)


def refuse_fallback(sentence: str) -> None:
    if os.environ.get("ATELIER_ALLOW_FALLBACK") != "yes":
        fail(f"{sentence} (To run the job anyway, add --allow-fallback.)")
    warn(sentence)


def literal(source: str | ast.expr | None) -> object:
    """Returns the value of a Python literal, and COMPUTED for anything else."""
    try:
        return ast.literal_eval(source) if source else None
    except (ValueError, TypeError, SyntaxError):
        return COMPUTED


def python_defaults(cell: str) -> dict[str, Default]:
    """Returns the variables that a cell sets. Raises a SyntaxError."""
    code = MAGIC.sub("", cell)

    def source_of(node: ast.expr | None) -> str:
        return "" if node is None else ast.get_source_segment(code, node) or ""

    nodes = list(ast.walk(ast.parse(code)))
    names = [node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)]
    defaults = dict.fromkeys(names, Default(COMPUTED))
    for node in nodes:
        if isinstance(node, ast.Assign):
            default = Default(literal(node.value), source_of(node.value))
            defaults.update({target.id: default for target in node.targets if isinstance(target, ast.Name)})
        elif isinstance(node, ast.AnnAssign) and isinstance(node.target, ast.Name):
            words = re.findall(r"\w+", source_of(node.annotation).lower())
            typical = (ANNOTATIONS[word] for word in words if word in ANNOTATIONS)
            source = source_of(node.value)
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


def as_yaml(name: str, text: str, default: Default) -> str:
    """Returns a value for Quarto, whose own spellings stay valid. Raises a ValueError that says what would fit."""
    example, _, is_optional = default
    if isinstance(example, str) and text.startswith(('"', "'", "[")):
        return text
    if not isinstance(example, str) and text in ("None", "null", "~"):
        return "null"
    if isinstance(example, (str, int, float)):
        value = typed(text if isinstance(example, str) else text.replace(".inf", "inf"), example, is_optional)
        if isinstance(value, float):
            return re.sub("inf|nan", r".\g<0>", f"{value:.17e}")
        return json.dumps(value, ensure_ascii=False)
    if re.search(r"(^|[\[,] *)0\d+ *($|[\],])", text):
        warn(f'The parameter {name} loses its leading zeros. For a text, put quotes into the value, such as "007".')
    is_bare_list = isinstance(example, (list, tuple)) and not text.startswith("[")
    return f"[{text}]" if is_bare_list else text


def refuse_value(name: str, text: str, right: ValueError) -> NoReturn:
    fail(f"The parameter {name} must be {right}, but it is '{text}'.")


def print_declared(sources: dict[str, str]) -> None:
    print("atelier-parameters", json.dumps([{"name": name, "default": text} for name, text in sources.items()]))


def read_notebook(path: Path) -> tuple[str, list[str]]:
    """Returns the language of a notebook, and its cells with the tag `parameters`."""
    try:
        notebook = json.loads(path.read_text("utf-8-sig"))
        about = notebook["metadata"]
        language = about.get("kernelspec", {}).get("language") or about.get("language_info", {}).get("name")
        cells = [cell for cell in notebook["cells"] if "parameters" in cell["metadata"].get("tags", [])]
        return (language or "python").lower(), ["".join(cell["source"]) for cell in cells]
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        fail(f"The file is not a valid notebook: {error}")


def print_for_notebook(path: Path, given: dict[str, str]) -> None:
    language, cells = read_notebook(path)
    if not given and not cells:
        print_declared({})
        return
    if language not in ("python", "r"):
        fail(f"Only notebooks in Python and R take parameters, and this one is in {language}.")
    if len(cells) != 1:
        fail(f'The notebook needs one cell with the tag "parameters" for the defaults, but it has {len(cells)}.')
    try:
        defaults = (r_defaults if language == "r" else python_defaults)(cells[0])
    except SyntaxError as error:
        fail(f'The cell with the tag "parameters" is not valid Python: {error}')
    if not given:
        print_declared({name: default.source for name, default in defaults.items()})
        return
    lines = ["# Parameters"]
    for name, text in given.items():
        if name not in defaults:
            fail(f"The notebook has no parameter {name}. It has: {', '.join(defaults) or 'none'}")
        example, _, is_optional = defaults[name]
        try:
            value = typed(text, example, is_optional)
        except ValueError as right:
            refuse_value(name, text, right)
        if isinstance(value, str) and (example is COMPUTED or isinstance(literal(text), list)):
            why = "is computed" if example is COMPUTED else "is a text"
            warn(f"The parameter {name} is one text, because its default {why}.")
        has_integers = type(example) is int or example == [0]
        lines.append(f"{name} = {as_r(value, has_integers) if language == 'r' else as_python(value)}")
    print(json.dumps("\n".join(lines) + "\n"))


def params_in(header: str) -> dict[str, str]:
    """Returns the `params` of a text in YAML, with their defaults as texts."""
    if "params" not in header:
        return {}
    import yaml

    def describe(default: object) -> str:
        if isinstance(default, dict) and "value" in default:
            return describe(dict(default)["value"])
        return default if isinstance(default, str) else json.dumps(default, ensure_ascii=False)

    params = (yaml.load(header, yaml.BaseLoader) or {}).get("params") or {}
    return {name: describe(default) for name, default in params.items()}


def declared_in_report(path: Path, document: str, defaults: dict[str, Default]) -> dict[str, str]:
    """Returns the parameters of a report with their defaults as texts."""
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
        declared.update({name: default.source for name, default in defaults.items()})
    return declared


def print_for_report(path: Path, given: dict[str, str]) -> None:
    document = path.read_text("utf-8-sig", errors="replace")
    try:
        defaults = python_defaults(
            next((code for code in QUARTO_CELL.findall(document) if QUARTO_TAG.search(code)), "")
        )
    except SyntaxError:
        defaults = {}
    declared = {} if given and given.keys() <= defaults.keys() else declared_in_report(path, document, defaults)
    # Quarto passes on any name, and a document without parameters has no default that could take its place.
    if not given and (declared or path.suffix.lower() != ".qmd"):
        print_declared(declared)
    for name, text in given.items():
        if not declared and not defaults:
            warn(f'The document has no parameter {name}. It has: none in a cell with the tag "parameters"')
        elif name not in defaults and name not in declared:
            refuse_fallback(f"The document has no parameter {name}. It has: {', '.join(declared)}")
        try:
            print(f'"{name}": {as_yaml(name, text, defaults.get(name, Default(None)))}')
        except ValueError as right:
            refuse_value(name, text, right)


def main(kind: str, path: str, *given: str) -> None:
    print_values = print_for_notebook if kind == "notebook" else print_for_report
    print_values(Path(path), dict(each.split("=", 1) for each in given))


main(*sys.argv[1:])
