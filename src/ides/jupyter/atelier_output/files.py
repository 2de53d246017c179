# Reads and writes notebook files. Nothing here awaits, so no request of a page comes between a check and a write.
from __future__ import annotations

import hashlib
import itertools
import json
import os
import time
from contextlib import suppress

import nbformat
from jupyter_server.services.contents.fileio import path_to_intermediate

from .unsaved import UnsavedVersions

RECEIPT_DAYS = 30


class Files:
    def __init__(self, contents) -> None:
        self.unsaved = UnsavedVersions()
        self._contents = contents
        self._receipts = os.path.expanduser("~/.local/share/atelier/jupyter/kept-output")

    def os_path(self, path: str) -> str:
        return os.path.abspath(self._contents._get_os_path(path))

    # Returns the bytes of a file and the hash by which pages know this version, or two times None.
    def read(self, path: str) -> tuple[bytes | None, str | None]:
        try:
            with open(self.os_path(path), "rb") as file:
                data = file.read()
        except OSError:
            return None, None
        return data, hashlib.new(self._contents.hash_algorithm, data).hexdigest()

    def parse(self, path: str, data: bytes) -> dict:
        notebook = nbformat.reads(data.decode(), as_version=4)
        self._contents.mark_trusted_cells(notebook, path)
        return notebook

    # A notebook can be missing, have the marks of a merge conflict, or be a script that jupytext opens.
    def parse_or_empty(self, path: str, data: bytes | None) -> dict:
        with suppress(Exception):
            return self.parse(path, data)
        return {"nbformat_minor": 5, "metadata": {}, "cells": []}

    def is_writable(self, path: str) -> bool:
        return os.access(self.os_path(path), os.W_OK)

    # Saves as Jupyter does, with the user's hooks and signature. Returns the hash, or None if the file's hash is not
    # `expected` any more, or if a hook would change the code in it.
    def write(self, path: str, notebook: dict, expected: str | None) -> str | None:
        contents = self._contents
        os_path = self.os_path(path)
        model = {"type": "notebook", "path": path, "content": notebook}
        code = [cell["source"] for cell in notebook["cells"]]
        contents.run_pre_save_hooks(model=model, path=path)
        signed = nbformat.from_dict(model["content"])
        contents.check_and_sign(signed, path)
        data = (nbformat.writes(signed, version=nbformat.NO_CONVERT) + "\n").encode(errors="replace")
        if self.read(path)[1] != expected or (expected and code != [cell.source for cell in signed.cells]):
            return None
        try:
            # On a full disk, Jupyter restores the old file only if the error comes inside this block, and if its own file
            # object has nothing left to write.
            with contents.atomic_writing(os_path, text=False) as target, open(target.fileno(), "wb", closefd=False) as file:
                file.write(data)
                file.flush()
                os.fsync(file.fileno())
        except Exception as error:
            # Jupyter leaves the part of a new file, or of its backup, that had room.
            with suppress(OSError):
                if expected is None:
                    os.remove(os_path)
                elif self.read(path)[1] == expected:
                    os.remove(path_to_intermediate(os_path))
            # Jupyter also tries to restore the backup of a new file.
            raise (error.__context__ or error) from None
        with suppress(Exception):
            contents.run_post_save_hooks(model=model, os_path=os_path)
        return hashlib.new(contents.hash_algorithm, data).hexdigest()

    # Saves a notebook under a free name beside this path, and returns its path.
    def write_beside(self, path: str, notebook: dict) -> str:
        paths = (f"{os.path.splitext(path)[0]}-unsaved{number if number > 1 else ''}.ipynb" for number in itertools.count(1))
        return next(each for each in paths if not os.path.lexists(self.os_path(each)) and self.write(each, nbformat.from_dict(notebook), None))

    # A receipt says from which versions a file was made, and by which runs. A page that slept while its session was
    # stopped needs it to tell these changes from those of other programs.
    def write_receipt(self, file_hash: str, receipt: dict, former_hash: str) -> None:
        os.makedirs(self._receipts, mode=0o700, exist_ok=True)
        for entry in os.scandir(self._receipts):
            with suppress(FileNotFoundError):
                if entry.name == former_hash or entry.stat().st_mtime < time.time() - RECEIPT_DAYS * 86400:
                    os.remove(entry.path)
        with open(os.path.join(self._receipts, file_hash), "w") as file:
            json.dump(receipt, file)

    def read_receipt(self, file_hash: str) -> dict | None:
        try:
            with open(os.path.join(self._receipts, file_hash)) as file:
                return json.load(file)
        except (OSError, ValueError):
            return None
