"""Saves processor time while the server imports its modules. `begin` must run before the first import of Jupyter."""

import functools
import gc
import importlib.metadata
import os
import sys

from . import lazy_imports


def begin():
    # Almost all objects of the start live as long as the server, so collections would take a third of the time for nothing.
    thresholds = gc.get_threshold()
    gc.set_threshold(1_000_000)
    lazy_imports.begin()
    remember_entry_points()

    from jupyter_server.serverapp import ServerApp

    initialize = ServerApp.initialize

    def initialize_server(server, *args, **options):
        try:
            initialize(server, *args, **options)
        finally:
            lazy_imports.end()
            gc.freeze()
            gc.set_threshold(*thresholds)

    ServerApp.initialize = initialize_server


def remember_entry_points():
    """Reads the metadata of all packages once, instead of for each of about 40 searches, until a package changes."""
    if sys.version_info < (3, 10):
        return
    entry_points = importlib.metadata.entry_points
    read_all = functools.lru_cache(1)(lambda _folders: entry_points())

    def select(**wanted):
        return read_all(package_folders()).select(**wanted) if wanted else entry_points()

    importlib.metadata.entry_points = select


def package_folders():
    """Returns each folder of packages with the time of its last change. Installers add or rename a folder in it."""
    return tuple((folder, changed_at(folder)) for folder in sys.path)


def changed_at(folder):
    try:
        return os.stat(folder).st_mtime_ns
    except OSError:
        return None
