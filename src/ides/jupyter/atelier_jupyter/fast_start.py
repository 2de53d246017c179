"""Saves processor time while the server imports its modules. Both changes must come before the first import of Jupyter."""

import gc
import sys

from . import lazy_imports


def postpone_imports(change):
    def end(_server):
        lazy_imports.end()
        if lazy_imports.SLOWEST in sys.modules:
            change.leave_out(f"The server has imported {lazy_imports.SLOWEST} during its start.")

    lazy_imports.begin()
    change.after_start(end)


def postpone_collections(change):
    """Almost all objects of the start live as long as the server, so garbage collections would find nothing."""
    thresholds = gc.get_threshold()

    def end(_server):
        gc.set_threshold(*thresholds)
        gc.freeze()

    gc.set_threshold(1_000_000)
    change.after_start(end)
