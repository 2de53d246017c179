"""Postpones imports that Jupyter makes at its start and needs only for rare tasks.

Only the listed importers get a placeholder. `sys.modules` never contains one, so all other code gets the real modules.
"""

import builtins
import importlib
import sys
from importlib.util import find_spec

# Builds 50 parsers, which takes longer than all other imports together.
SLOWEST = "rfc3987_syntax"
# By importer and module: the functions that the importer takes with `from`. Other names load the module at once.
POSTPONED = {
    ("jsonschema._format", SLOWEST): ["is_valid_syntax"],
    ("isoduration.parser.parsing", "arrow"): [],
    ("jupyter_server.services.contents.filemanager", "send2trash"): ["send2trash"],
    ("jupyterlab.extensions.pypi", "httpx"): [],
    ("jupyterlab.extensions.pypi", "httpx2"): [],
    ("jupyterlab_server.listings_handler", "requests"): [],
}

_import = builtins.__import__


class Placeholder:
    """Imports a module when one of its `functions` is called, or another attribute is read."""

    def __init__(self, name, functions):
        self.__name = name
        for function in functions:
            setattr(self, function, self.__caller(function))

    def __caller(self, function):
        return lambda *args, **options: self.__getattr__(function)(*args, **options)

    def __getattr__(self, attribute):
        return getattr(importlib.import_module(self.__name), attribute)


def import_later(name, globals=None, locals=None, fromlist=(), level=0):
    functions = POSTPONED.get((globals.get("__name__"), name)) if globals and level == 0 else None
    # Importers test for optional modules, so a missing one must fail as usual.
    if functions is None or name in sys.modules or not set(fromlist or ()) <= set(functions) or not find_spec(name):
        return _import(name, globals, locals, fromlist, level)
    return Placeholder(name, functions)


def begin():
    builtins.__import__ = import_later


def end():
    if builtins.__import__ is import_later:
        builtins.__import__ = _import
