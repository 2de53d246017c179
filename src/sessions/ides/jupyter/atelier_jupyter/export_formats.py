"""Remembers the formats to which nbconvert exports notebooks.

A page asks for them just before it starts its first kernel, and nbconvert needs half a second and 15 MB to answer. The
installer runs this file to store them in its build. For any other Jupyter, the user's first session stores them.
"""

import importlib.metadata
import json
import os
import sys

from tornado import web

OF_BUILD = os.path.join(sys.prefix, "share/atelier/export-formats.json")
OF_USER = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "atelier/export-formats.json")


def install():
    from jupyter_server.auth.decorator import authorized
    from jupyter_server.services.nbconvert.handlers import NbconvertRootHandler

    get = NbconvertRootHandler.get

    @web.authenticated
    @authorized
    async def get_formats(handler):
        key = describe_exporters(handler.config)
        known = key and (read(OF_BUILD, key) or read(OF_USER, key))
        if known:
            return handler.finish(known)
        finish = handler.finish

        def write_and_finish(answer=None, **options):
            if key and handler.get_status() == 200:
                write(OF_USER, key, json.loads(answer))
            return finish(answer, **options)

        handler.finish = write_and_finish
        await get(handler)

    NbconvertRootHandler.get = get_formats


def describe_exporters(config):
    """Returns all that the answer depends on. Returns None if settings or other packages may change the answer."""
    is_configured = any(values for section, values in config.items() if section.endswith(("Exporter", "NbConvertBase")))
    if is_configured or sys.version_info < (3, 10):
        return None
    exporters = sorted(f"{each.name}={each.value}" for each in importlib.metadata.entry_points(group="nbconvert.exporters"))
    if not exporters or not all("=nbconvert." in each for each in exporters):
        return None
    return [importlib.metadata.version("nbconvert"), *exporters]


def read(path, key):
    try:
        with open(path, encoding="utf-8") as file:
            known = json.load(file)
        return known["formats"] if known["key"] == key else None
    except (OSError, ValueError, LookupError, TypeError):
        return None


def write(path, key, formats):
    """Writes in place, because `read` ignores an incomplete file."""
    try:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            json.dump({"key": key, "formats": formats}, file)
    except OSError:
        pass


if __name__ == "__main__":
    from nbconvert.exporters import get_export_names, get_exporter

    found = {name: {"output_mimetype": get_exporter(name).output_mimetype} for name in get_export_names()}
    write(OF_BUILD, describe_exporters({}), found)
