# What the server knows about a notebook in one page: its runs, and its draft, which draft.js sends.
from __future__ import annotations

from .outputs import stamp
from .runs import Run, find_cell

SECOND = 1_000_000
# Pages with unsaved work ask every second. After this silence, the laptop sleeps or has no network.
SILENCE = 10 * SECOND
# The key in the metadata of an unsaved version under which it lists its runs.
RUNS = "atelier_runs"
# The key there for the hash of the file from which the version was made.
ORIGIN = "atelier_origin"
BULKY = ("outputs", "execution_count", "attachments")


class Tab:
    def __init__(self, page: str) -> None:
        self.page = page
        self.runs: list[Run] = []
        # The file as the page has loaded or saved it, and its hash. Drafts refer to its outputs.
        self.base: bytes | None = None
        self.hash: str | None = None
        # The hash that the page's last save has replaced, with the new one. Runs that began during that save have the old one.
        self.saved_over: dict[str, str] = {}
        self.draft: dict | None = None
        # The origin of the unsaved version with which the page continues, until it saves.
        self.origin: str | None = None
        # Counts the drafts and saves of the page, whose requests can overtake each other.
        self.number = 0
        self.is_left = False
        # Stamps: the page's last request, the last time without unsaved work, the last change other than output, and the last write.
        self.heard, self.calm, self.changed, self.kept = stamp(), 0, 0, 0

    # Continues with an unsaved version from the disk. The page already has the output up to `since`.
    def restore(self, version: dict, since: int) -> None:
        records = version["metadata"].pop(RUNS, [])
        self.origin = version["metadata"].pop(ORIGIN, None)
        self.runs += [Run.restored(record, version["cells"]) for record in records if record["version"] > since]
        self.draft = {**version, "cells": [{"cell": cell} for cell in version["cells"]], "isEdited": True}
        self.kept = stamp()

    def start(self, run: Run) -> None:
        begun = [each for each in self.runs if each.cell == run.cell and each.has_begun]
        self.runs = [each for each in self.runs if each.cell != run.cell or each.is_running or each in begun[-1:]] + [run]

    # Takes a draft whose cells refer to `runs`. Returns false if it refers to output that the server lacks.
    def take(self, draft: dict, runs: dict[str, Run]) -> bool:
        former = {entry["cell"].get("id"): entry["cell"] for entry in (self.draft or {}).get("cells", [])}
        has_all = True
        for entry in draft["cells"]:
            cell, entry["known"] = entry["cell"], runs.get(entry.get("run"))
            # The draft can be faster than the WebSocket that brings a run.
            has_run = entry["known"] or entry.get("isRunning")
            draft["isEdited"] |= bool(entry.get("run") and not has_run and not entry["isAsSaved"])
            if not (entry["isWhole"] or has_run or (entry["isAsSaved"] and self.base)):
                cell.update(bulk_of(former.get(cell["id"], {}), cell))
                has_all = False
        for run in runs.values():
            run.is_withdrawn = run.id in draft["withdrawn"] or (run.is_withdrawn and run not in self.runs)
        self.draft, self.changed = draft, stamp()
        return has_all

    # Returns the last run of each cell that has begun. A cell that was skipped keeps its earlier output.
    def results(self) -> dict[str, Run]:
        last = {run.cell: run for run in self.runs if run.has_begun}
        return {cell: run for cell, run in last.items() if not run.is_withdrawn}

    def unsaved_runs(self) -> list[Run]:
        return [run for run in self.results().values() if run.version > run.settled]

    # Returns the runs whose output the file lacks. A run that the file has in part counts even after its cell has run again.
    def runs_for_file(self) -> list[Run]:
        results = self.results().values()
        last = {run.cell: run for run in self.runs if run.is_for_file and run.has_begun and (run.is_in_file or run in results)}
        return [run for run in last.values() if run.version > run.settled and not run.is_withdrawn]

    def is_edited(self) -> bool:
        return bool(self.draft and self.draft["isEdited"])

    def has_unsaved(self) -> bool:
        return self.is_edited() or bool(self.unsaved_runs())

    def is_unattended(self) -> bool:
        return self.is_left or stamp() - max(self.heard, self.calm) > SILENCE

    # Whether something has changed since the last write. Without `running`, more output of a running cell does not count.
    def is_due(self, running: bool = True) -> bool:
        runs = [run for run in self.unsaved_runs() if running or not run.is_running or not self.kept]
        return max([self.changed, *(run.version for run in runs)]) > self.kept

    def leave(self) -> None:
        self.is_left = True
        for run in self.runs:
            run.is_orphan = True

    # Forgets the draft and all runs but these.
    def keep_only(self, runs: list[Run]) -> None:
        self.runs, self.draft, self.changed = runs, None, stamp()

    # Forgets unsaved work, except for cells that still run. If these began with unsaved edits, their output needs the draft.
    def keep_running(self) -> None:
        needed = self.draft if any(run.is_running and not run.is_for_file for run in self.runs) else None
        self.keep_only([run for run in self.runs if run.is_in_file or run.is_running])
        self.draft = needed

    # Returns the notebook as the page last had it, with all output. `base` is the parsed `self.base`.
    def version(self, base: dict) -> dict:
        draft = self.draft or {**base, "cells": [{"cell": cell} for cell in base["cells"]]}
        cells, placed, results, own = [], {}, self.results(), {run.id: run for run in self.runs}
        for entry in draft["cells"]:
            cell, at = entry["cell"], entry.get("savedAt")
            run = entry.get("known") or own.get(entry.get("run"))
            saved = base["cells"][at] if at is not None and at < len(base["cells"]) else {}
            empty = {"outputs": [], "execution_count": None} if cell["cell_type"] == "code" else {}
            if run := run and (run if run.has_begun else results.get(run.cell)):
                placed[len(cells)] = run
            cells.append({**empty, **bulk_of(saved, cell), **cell})
            # The page has edited and run this cell, and has lost the network before its next draft.
            if empty and (run := results.get(cell.get("id"))) and run.after_draft >= self.number:
                placed[len(cells) - 1], cells[-1]["source"] = run, run.code
        # The draft lacks a run if its cell was removed while it ran, or if the page could not send the draft any more.
        for run in [run for run in results.values() if run.version > run.settled or run.written]:
            at = find_cell(run, cells, placed)
            if run in placed.values() or (at is None and not run.outputs.pieces):
                continue
            if at is None:
                is_free = all(cell.get("id") != run.cell for cell in cells)
                cells.append({"id": run.cell if is_free else run.id[-36:], "cell_type": "code", "source": run.code, "metadata": {}})
            placed[len(cells) - 1 if at is None else at] = run
        for at, run in placed.items():
            run.put_into(cells[at])
        if draft["nbformat_minor"] < 5:
            cells = [{key: value for key, value in cell.items() if key != "id"} for cell in cells]
        records = [{**run.record(), "code": cells[at]["source"], "index": at, "written": 0} for at, run in placed.items()]
        metadata = {**base["metadata"], **draft["metadata"], RUNS: records}
        return {"nbformat": 4, "nbformat_minor": draft["nbformat_minor"], "metadata": metadata, "cells": cells}


# Returns the outputs or attachments of a cell if they suit the other one.
def bulk_of(cell: dict, other: dict) -> dict:
    return {key: cell[key] for key in BULKY if key in cell and cell["cell_type"] == other["cell_type"]}
