"""Remembers the formats to which nbconvert exports notebooks.

A page asks for them just before it starts its first kernel, and nbconvert needs half a second and 15 MB to answer.
"""

import importlib.metadata
import json
import os
import sys
from importlib.util import find_spec

from tornado import web

FILE = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "atelier", "export-formats.json")


def install():
    from jupyter_server.auth.decorator import authorized
    from jupyter_server.services.nbconvert.handlers import NbconvertRootHandler

    get = NbconvertRootHandler.get

    @web.authenticated
    @authorized
    async def get_formats(handler):
        key = describe_exporters(handler.config)
        known = key and read(key)
        if known:
            return handler.finish(known)
        finish = handler.finish

        def write_and_finish(answer=None, **options):
            if key and handler.get_status() == 200:
                write(key, answer)
            return finish(answer, **options)

        handler.finish = write_and_finish
        await get(handler)

    if sys.version_info >= (3, 10):
        NbconvertRootHandler.get = get_formats


def describe_exporters(config):
    """Returns all that the answer depends on. Returns None if settings or other packages may change the answer."""
    if any(values for section, values in config.items() if section.endswith(("Exporter", "NbConvertBase"))):
        return None
    exporters = sorted(f"{each.name}={each.value}" for each in importlib.metadata.entry_points(group="nbconvert.exporters"))
    if not exporters or not all("=nbconvert." in each for each in exporters):
        return None
    package = find_spec("nbconvert").origin
    return [package, os.stat(package).st_mtime_ns, *exporters]


def read(key):
    try:
        with open(FILE, encoding="utf-8") as file:
            known = json.load(file)
        return known["formats"] if known["key"] == key else None
    except (OSError, ValueError, LookupError, TypeError):
        return None


def write(key, answer):
    """Writes in place, because `read` ignores an incomplete file."""
    try:
        os.makedirs(os.path.dirname(FILE), exist_ok=True)
        with open(FILE, "w", encoding="utf-8") as file:
            json.dump({"key": key, "formats": json.loads(answer)}, file)
    except OSError:
        pass
