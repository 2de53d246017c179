# Offers the unsaved versions of a notebook to a page that has opened it, and does what the user chooses.
from __future__ import annotations

import os

from .files import Files
from .notebooks import Notebook
from .outputs import stamp
from .runs import Run, find_cell
from .tabs import ORIGIN, RUNS, Tab
from .unsaved import described, differences


# `isPending` says that another page has unsaved work, and that it is too early to know whether that page is gone.
def offers(notebook: Notebook, files: Files, page: str) -> dict:
    versions = []
    for other, file in files.unsaved.find(notebook.place).items():
        tab = notebook.tabs.get(other)
        if other == page or (tab and (not tab.is_unattended() or notebook.will_take_all(tab))):
            continue
        if version := files.unsaved.read(notebook.place, other):
            if changes := [described(**each) for each in differences(notebook.saved_cells(), version["cells"])]:
                kept_at = file.stat().st_mtime
                is_newer = is_file_newer(files, notebook.path, version, kept_at)
                versions.append({"id": other, "time": kept_at * 1000, "changes": changes, "isFileNewer": is_newer})
            else:
                files.unsaved.remove(notebook.place, other)
    others = [tab for tab in notebook.tabs.values() if tab.page != page and tab.has_unsaved()]
    return {"versions": versions, "isPending": any(not tab.is_unattended() or tab.is_due(False) for tab in others)}


# Whether the file has changed since the version was made from it. A version is often written after that change, so times
# count only without a comparable hash: versions of release 0.3.0 have none, and jupytext joins two.
def is_file_newer(files: Files, path: str, version: dict, kept_at: float) -> bool:
    origin, current = version["metadata"].get(ORIGIN) or "", files.read(path)[1]
    if current is None:
        return False
    return origin != current if len(origin) == len(current) else os.path.getmtime(files.os_path(path)) > kept_at


# Applies the choice "saved", "unsaved" or "both" to the version of the page `other`. Cells that still run follow their
# version. Returns what the page needs for its part, or None if the version is gone.
def choose(keeper, notebook: Notebook, tab: Tab, other: str, choice: str) -> dict | None:
    files, owner = keeper.files, notebook.tabs.get(other) or Tab(other)
    if owner.is_due():
        notebook.write_version(owner)
    version = files.unsaved.read(notebook.place, other)
    if version is None:
        return None
    places = {record["id"]: record["index"] for record in version["metadata"].pop(RUNS, [])}
    running = {run.id: run for run in owner.runs if run.is_running}
    answer = {}
    if choice == "unsaved":
        files.unsaved.write(notebook.place, tab.page, version)
        tab.restore(version, 0)
        tab.runs += notebook.release(running)
        for run in running.values():
            run.is_orphan = True
        answer = {"notebook": version}
    elif choice == "both":
        version["metadata"].pop(ORIGIN, None)
        path = files.write_beside(notebook.path, version)
        places = {**{run.id: find_cell(run, version["cells"], []) or 0 for run in running.values()}, **places}
        hand_over(notebook.release(running), keeper.notebook(path), {"shown": dict.fromkeys(running, False), "places": places, "since": 0})
        answer = {"path": path}
    owner.keep_only([run for run in owner.runs if run.version <= run.settled or (run.is_running and run.is_for_file)])
    files.unsaved.remove(notebook.place, other)
    return answer


# Lets runs continue in a file that was just saved under another name.
def hand_over(runs: list[Run], notebook: Notebook, mark: dict) -> None:
    tab = notebook.tab(f"moved{stamp()}", 0)
    tab.runs = runs
    tab.leave()
    for run in runs:
        run.written = run.settled = 0
    notebook.after_save(tab, mark)
