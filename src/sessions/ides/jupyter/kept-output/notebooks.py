# Keeps the runs of one notebook, and writes those into its file that no page has received.
from __future__ import annotations

from .files import Files
from .outputs import stamp
from .runs import Run, find_cell, place_runs

SECOND = 1_000_000
# Pages confirm output every second. After this silence, the laptop sleeps although its WebSocket is open.
SILENCE = 10 * SECOND
# The pause between writes while cells run, and after a write has failed.
PAUSE = 30 * SECOND
# The time that a page gets to save, after it has announced that.
SAVING = 20 * SECOND


class Notebook:
    def __init__(self, path: str, files: Files) -> None:
        self.path = path
        # The last run of each cell, in the order in which the cells first ran.
        self.runs: dict[str, Run] = {}
        self._files = files
        # The hashes of the version that a page loaded or saved, and of those that were made from it here. Each has the
        # stamp up to which it contains kept output. Only the last of them, the head, is ever overwritten.
        self._versions: dict[str, int] = {}
        self._held_by_pages: set[str] = set()
        self._head: str | None = None
        self._written_at = 0
        self._blocked_until = 0
        self._copy: tuple[str, str | None] | None = None
        self._copied: dict[str, Run] = {}
        self._is_copy_news = False

    def start(self, run: Run, file_hash: str, deleted_cells: list[str]) -> None:
        if file_hash != self._head and self._files.read(self.path)[1] == file_hash:
            self._start_from(file_hash)
        for cell in deleted_cells:
            if cell != run.cell and cell in self.runs and not self.runs[cell].is_running:
                del self.runs[cell]
        former = self.runs.get(run.cell)
        if former and not former.is_outdated:
            if former.written:
                run.source = former.source
            if former.page == run.page:
                run.index = former.index
        elif former:
            del self.runs[run.cell]
        self.runs[run.cell] = run

    def before_save(self, cells: list[dict]) -> None:
        self._blocked_until = stamp() + SAVING
        # After a change by git, a cell with the same id may be other code.
        if self._files.read(self.path)[1] == self._head:
            for run in self.runs.values():
                run.is_outdated = True
                cell = find_cell(run, cells, [])
                if cell:
                    run.source = "".join(cell["source"])

    def after_save(self) -> None:
        self._start_from(self._files.read(self.path)[1])
        self._blocked_until = 0

    def _start_from(self, file_hash: str | None) -> None:
        self._head = file_hash
        self._versions = {file_hash: self._written_at}
        self._held_by_pages = {file_hash}
        for run in self.runs.values():
            run.is_outdated = True
            run.settled = max(run.settled, run.seen)

    # Answers a page that has the file with this hash. The question confirms the output of the page's own runs.
    def news(self, page: str, file_hash: str, since: int, is_saving: bool) -> dict:
        now = stamp()
        if is_saving:
            self._blocked_until = now + SAVING
        has = self._versions.get(file_hash)
        # git may have restored the very version that the page has.
        if has is not None and file_hash != self._head and self._files.read(self.path)[1] != self._head:
            has = None
        if has is not None:
            self._held_by_pages.add(file_hash)
        runs = []
        for run in self.runs.values():
            if run.page == page and not run.is_orphan:
                run.seen = run.version
            is_missed = has is not None and (run.version if run.is_away else run.written) > has
            if is_missed or run.noted > since:
                runs.append({**describe(run), "isMissed": is_missed})
        copy = self._copy[0] if self._copy and self._is_copy_news else None
        self._is_copy_news = False
        running = [run.id for run in self.runs.values() if run.is_running]
        return {"stamp": now, "runs": runs, "running": running, "hash": None if has is None else self._head, "copy": copy}

    def unkept_runs(self) -> list[Run]:
        return [run for run in self.runs.values() if run.version > max(run.seen, run.settled)]

    def write_if_due(self) -> None:
        now = stamp()
        due = [run for run in self.unkept_runs() if run.is_orphan or now - run.unseen_since > SILENCE]
        # A run that goes on waits for the pause, unless the file does not have it at all.
        is_urgent = any(not run.is_running or not run.settled for run in due)
        if due and now > self._blocked_until and (is_urgent or now - self._written_at > PAUSE):
            self._blocked_until = now + PAUSE
            self.write(due)
            # Big notebooks must leave the server time for its pages.
            self._blocked_until = now + 10 * (stamp() - now)

    def write(self, due: list[Run]) -> None:
        # Cells that ran earlier in the same page belong to the result. Those of other pages may have been discarded.
        pages = {run.page for run in due}
        runs = [run for run in self.runs.values() if run.page in pages and run.version > run.settled]
        placed = self._write_notebook(runs)
        if any(run not in placed for run in due):
            self._write_copy([run for run in runs if run not in placed])
        for run in runs:
            run.settled = run.version
        self._written_at = stamp()

    def _write_notebook(self, runs: list[Run]) -> dict[Run, int]:
        data, former = self._files.read(self.path)
        if data is None or former != self._head or not self._files.is_writable(self.path):
            return {}
        notebook = self._files.parse(self.path, data)
        placed = place_runs(notebook, runs)
        head = self._files.write(self.path, notebook, former) if placed else None
        if head is None:
            return {}
        for run, at in placed.items():
            run.written, run.index, run.source = run.version, at, notebook["cells"][at]["source"]
        recent = list(self._versions)[-20:]
        self._versions = {each: at for each, at in self._versions.items() if each in recent or each in self._held_by_pages}
        self._head, self._versions[head] = head, stamp()
        written = [{**describe(run), "written": run.written} for run in self.runs.values() if run.written]
        self._files.write_receipt(head, {"versions": self._versions, "runs": written}, former)
        return placed

    def _write_copy(self, runs: list[Run]) -> None:
        if self._copy is None or self._files.read(self._copy[0])[1] != self._copy[1]:
            self._copy, self._copied = (self._files.path_of_copy(self.path), None), {}
        self._copied.update({run.id: run for run in runs})
        path, former = self._copy
        kernelspec = {"name": runs[0].kernel_name, "display_name": runs[0].kernel_name}
        cells = [{**run.as_cell(), "id": f"run-{at}"} for at, run in enumerate(self._copied.values())]
        notebook = {"nbformat": 4, "nbformat_minor": 5, "metadata": {"kernelspec": kernelspec}, "cells": cells}
        self._copy = path, self._files.write(path, notebook, former)
        self._is_copy_news = self._is_copy_news or former is None


def describe(run: Run) -> dict:
    plain = ("id", "cell", "code", "index", "kernel", "page", "version", "count", "prompt")
    return {
        **{name: getattr(run, name) for name in plain},
        "source": run.source if run.is_outdated else run.code,
        "isRunning": run.is_running,
        "isOrphan": run.is_orphan,
        "isAway": run.is_away,
        "isEmpty": not run.outputs.pieces,
    }


# Returns what a page lacks of a file that an earlier server wrote, in the form of `Notebook.news`, or nothing.
def news_from_receipt(files: Files, path: str, file_hash: str) -> dict:
    data, head = files.read(path)
    receipt = files.read_receipt(head) if head not in (None, file_hash) else None
    if receipt is None or file_hash not in receipt["versions"]:
        return {}
    cells = files.parse(path, data)["cells"]
    runs = []
    for run in receipt["runs"]:
        if run["written"] > receipt["versions"][file_hash]:
            by_id = [cell for cell in cells if cell.get("id") == run["cell"]]
            alike = [cell for cell in cells[run["index"] :] if cell["source"] == run["source"]]
            if not by_id + alike:
                return {}
            outputs = (by_id + alike)[0].get("outputs", [])
            runs.append({**run, "outputs": outputs, "isMissed": True, "isOrphan": True, "isRunning": False, "prompt": None})
    return {"runs": runs, "hash": head}
