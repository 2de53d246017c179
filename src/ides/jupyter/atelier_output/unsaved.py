# Stores unsaved versions, and compares them with their files. The version of /a/b.ipynb from a page is the notebook
# <folder>/<page>/a/b.ipynb. The home page lists that folder too (find-projects.sh).
from __future__ import annotations

import difflib
import json
import os
from contextlib import suppress
from itertools import zip_longest
from pathlib import Path

# How much a comparison shows of a cell: lines of code, and characters of a line or at the end of its output.
MOST_LINES = 60
MOST_TEXT = 400


class UnsavedVersions:
    def __init__(self) -> None:
        self._folder = Path.home() / ".local/share/atelier/jupyter/unsaved"

    # Returns the versions of a notebook by page, the newest first. Sessions may reach the notebook through different links.
    def find(self, notebook: str) -> dict[str, Path]:
        found, name = [], os.path.basename(notebook)
        for folder in [Path(folder) for folder, _, names in os.walk(self._folder) if name in names]:
            page, *rest = folder.relative_to(self._folder).parts
            if os.path.realpath(os.path.join("/", *rest, name)) == os.path.realpath(notebook):
                with suppress(FileNotFoundError):
                    found.append((-(folder / name).stat().st_mtime, page, folder / name))
        return {page: file for _, page, file in sorted(found)}

    # Returns None if the version is missing or damaged.
    def read(self, notebook: str, page: str) -> dict | None:
        with suppress(KeyError, FileNotFoundError, ValueError):
            return json.loads(self.find(notebook)[page].read_bytes())

    def write(self, notebook: str, page: str, version: dict) -> None:
        self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        file, partial = self._folder / page / notebook.lstrip("/"), self._folder / f".{page}"
        try:
            with open(os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as target:
                target.write(json.dumps(version))
                target.flush()
                os.fsync(target.fileno())
            os.renames(partial, file)
        finally:
            partial.unlink(missing_ok=True)

    def remove(self, notebook: str, page: str) -> None:
        if file := self.find(notebook).get(page):
            file.unlink(missing_ok=True)
            with suppress(OSError):
                for folder in list(file.relative_to(self._folder).parents)[:-1]:
                    (self._folder / folder).rmdir()

    # Follows a notebook or a folder to its new path. A version may name its notebook through other links.
    def rename(self, old: str, new: str) -> None:
        source = Path(os.path.realpath(os.path.dirname(old)), os.path.basename(old))
        for file in [Path(folder, name) for folder, _, names in os.walk(self._folder) for name in names]:
            page, *rest = file.relative_to(self._folder).parts
            notebook = Path(os.path.realpath(os.path.join("/", *rest)))
            if rest and (notebook == source or source in notebook.parents):
                moved = self._folder / page / new.lstrip("/") / notebook.relative_to(source)
                if not moved.exists():
                    os.renames(file, moved)


# The server decides with this whether a version holds work, so moved cells count here, unlike in the summaries of compare.ts.
# Returns the cells that differ in their code or output. Empty cells at the end do not count, because running the last cell adds one.
def differences(saved: list[dict], unsaved: list[dict]) -> list[dict]:
    old, new = ([(cell["cell_type"], cell["source"]) for cell in cells] for cells in (saved, unsaved))
    for codes in (old, new):
        while codes and not codes[-1][1]:
            codes.pop()
    found = []
    for _, old_from, old_to, new_from, new_to in difflib.SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        for at, to in zip_longest(range(old_from, old_to), range(new_from, new_to)):
            before, after = ({} if place is None else cells[place] for cells, place in ((saved, at), (unsaved, to)))
            if any(before.get(key) != after.get(key) for key in ("cell_type", "source", "outputs")):
                found.append({"number": (at if to is None else to) + 1, "saved": before, "unsaved": after})
    return found


# Turns a difference into the texts that recovery-dialog.js shows.
def described(number: int, saved: dict, unsaved: dict) -> dict:
    old, new = (cell.get("source", "").splitlines() for cell in (saved, unsaved))
    lines = [line for line in list(difflib.unified_diff(old, new, n=2))[2:] if not line.startswith("@@")]
    change = "added" if not saved else "removed" if not unsaved else "changed" if lines else "other output"
    if saved and unsaved and saved["cell_type"] != unsaved["cell_type"]:
        change = f"changed from {saved['cell_type']} to {unsaved['cell_type']}"
    lines = lines or [f" {line}" for line in new[:3]]
    outputs = [cell.get("outputs") or [] for cell in (saved, unsaved)]
    texts = ["".join(map(text_of, each)) for each in outputs] if outputs[0] != outputs[1] else []
    return {
        "title": f"Cell {number}: {change}",
        "lines": [line[:MOST_TEXT] + "…" * (len(line) > MOST_TEXT) for line in lines[:MOST_LINES]] + [" …"] * (len(lines) > MOST_LINES),
        "outputs": ["…" * (len(text) > MOST_TEXT) + text[-MOST_TEXT:] for text in texts],
    }


def text_of(output: dict) -> str:
    if output["output_type"] == "error":
        return f"{output['ename']}: {output['evalue']}\n"
    return "".join(output["text"]) if "text" in output else "".join(output["data"].get("text/plain", "(a picture or table)")) + "\n"
