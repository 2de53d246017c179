# Writes runs that cannot go into their notebook into another notebook, the copy.
from __future__ import annotations

from .files import Files
from .runs import Run


class Copy:
    def __init__(self, files: Files) -> None:
        self.path: str | None = None
        self._files = files
        self._hash: str | None = None
        self._runs: dict[str, Run] = {}

    # Adds runs of the notebook at this path. Begins a new file if the user has changed the copy, or if its volume is
    # full. Raises the last error if no folder takes the file.
    def write(self, original: str, runs: list[Run]) -> None:
        is_ours = self.path is not None and self._files.read(self.path)[1] == self._hash
        kept = {**(self._runs if is_ours else {}), **{run.id: run for run in runs}}
        kernelspec = {"name": runs[0].kernel_name, "display_name": runs[0].kernel_name}
        cells = [{**run.as_cell(), "id": f"run-{at}"} for at, run in enumerate(kept.values())]
        notebook = {"nbformat": 4, "nbformat_minor": 5, "metadata": {"kernelspec": kernelspec}, "cells": cells}
        places = [(self.path, self._hash)] if is_ours else []
        failure: Exception = FileExistsError("Another program writes the copy")
        for path, expected in places + [(each, None) for each in self._files.paths_of_copy(original)]:
            try:
                written = self._files.write(path, notebook, expected)
            except Exception as error:
                failure = error
                continue
            if written:
                self.path, self._hash, self._runs = path, written, kept
                return
        raise failure
