"""Serves the formats to which nbconvert exports notebooks.

A page asks for them just before it starts its first kernel, and nbconvert needs half a second and 15 MB to answer. The
installer runs this file to store them in its build. Any other Jupyter asks nbconvert.
"""

import importlib.metadata
import json
import os
import sys

FILE = os.path.join(sys.prefix, "share/atelier/export-formats.json")


def serve_stored_formats(_change, server):
    from jupyter_server.base.handlers import APIHandler
    from tornado import web

    if not os.path.exists(FILE):
        return
    with open(FILE, encoding="utf-8") as file:
        stored = json.load(file)

    class Formats(APIHandler):
        @web.authenticated
        def get(self):
            self.finish(json.dumps(stored["formats"]))

    if stored["key"] and stored["key"] == describe_exporters(server.config):
        server.web_app.add_handlers(".*$", [(server.base_url + "api/nbconvert", Formats)])


def describe_exporters(config):
    """Returns all that the answer depends on. Returns None if settings or other packages may change the answer."""
    is_configured = any(values for section, values in config.items() if section.endswith(("Exporter", "NbConvertBase")))
    if is_configured or sys.version_info < (3, 10):
        return None
    exporters = sorted(f"{each.name}={each.value}" for each in importlib.metadata.entry_points(group="nbconvert.exporters"))
    if not exporters or not all("=nbconvert." in each for each in exporters):
        return None
    return [importlib.metadata.version("nbconvert"), *exporters]


if __name__ == "__main__":
    from nbconvert.exporters import get_export_names, get_exporter

    found = {name: {"output_mimetype": get_exporter(name).output_mimetype} for name in get_export_names()}
    os.makedirs(os.path.dirname(FILE), exist_ok=True)
    with open(FILE, "w", encoding="utf-8") as file:
        json.dump({"key": describe_exporters({}), "formats": found}, file)
