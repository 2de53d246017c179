# Keeps the runs of one notebook, and writes those that no page will save: into its file, or else into a copy.
from __future__ import annotations

from contextlib import suppress

from .copies import Copy
from .edits import Edit, undo_edits
from .files import Files
from .outputs import stamp
from .runs import Run, find_cell, place_runs

SECOND = 1_000_000
# Pages with unsaved runs ask every second. After this silence, the laptop sleeps or has no network.
SILENCE = 10 * SECOND
# The pause between writes while cells run, and after a write has failed.
PAUSE = 30 * SECOND
# The time that a page gets to save, after it has announced that.
SAVING = 20 * SECOND

# Why output goes into the copy.
CHANGED = "the notebook changed while cells ran"
PAIRED = "the paired script lacks the code that ran"
READ_ONLY = "the notebook is read-only"
REJECTED = "its cells were discarded or ran again"


class Notebook:
    def __init__(self, path: str, files: Files) -> None:
        self.path = path
        # The last run of each cell, in the order in which the cells first ran.
        self.runs: dict[str, Run] = {}
        # The runs that can only go into the copy.
        self._strays: list[Run] = []
        self._edits: list[Edit] = []
        self._files = files
        self._copy = Copy(files)
        # The hashes of the version that a page loaded or saved, and of those that were made from it here. Each has the
        # stamp up to which it contains kept output. Only the last of them, the head, is ever overwritten.
        self._versions: dict[str, int] = {}
        self._held_by_pages: set[str] = set()
        self._head: str | None = None
        self._written_at = 0
        self._blocked_until = 0
        self._has_failed = False
        self._notice: str | None = None

    def start(self, run: Run, file_hash: str) -> None:
        if file_hash != self._head and self._files.read(self.path)[1] == file_hash:
            self._start_from(file_hash)
        former = self.runs.get(run.cell)
        if former and former.page == run.page and not former.is_outdated:
            run.source, run.index = former.source, former.index
        self._put(run)

    def _put(self, run: Run) -> None:
        former = self.runs.get(run.cell)
        if former and (former.page != run.page or former.is_outdated):
            del self.runs[run.cell]
            if former.page != run.page:
                self._strays.append(former)
        self.runs[run.cell] = run

    def before_save(self) -> None:
        self._blocked_until = stamp() + SAVING

    # `shown` has the ids of the runs that the saving page shows, and whether they have ended there. The page has the
    # news up to `since`.
    def after_save(self, cells: list[dict], shown: dict[str, bool], since: int) -> None:
        saved = {run: find_cell(run, cells, []) for run in self._all_runs() if run.id in shown}
        self._start_from(self._files.read(self.path)[1])
        self._blocked_until = 0
        for run, cell in saved.items():
            run.is_saved = True
            if cell:
                run.source = "".join(cell["source"])
            if shown[run.id] and run.version <= since:
                run.settled = run.version

    def _start_from(self, file_hash: str | None) -> None:
        self._head = file_hash
        self._versions = {file_hash: self._written_at}
        self._held_by_pages = {file_hash}
        self._edits = []
        for run in self.runs.values():
            run.is_outdated, run.source = True, run.code

    # A page has saved the notebook under another name. Its runs move there, and this file loses its unsaved code.
    def hand_over(self, other: Notebook, page: str, shown: dict[str, bool]) -> None:
        for run in list(self.runs.values()):
            if run.page == page or (run.id in shown and is_unattended(run)):
                del self.runs[run.cell]
                run.written = 0
                run.leave()
                other._put(run)
        self._reject_edits(page)

    def leave(self, page: str) -> None:
        for run in self._all_runs():
            if run.page == page:
                run.leave()

    # The user has discarded what a page had not saved. Runs that the file has go with their edits.
    def discard(self, page: str, since: int) -> None:
        self.leave(page)
        self._reject([run for run in self._all_runs() if run.page == page and not run.is_saved and not run.written], since)
        self._reject_edits(page)

    # The user has deleted these cells, or cleared their output.
    def withdraw(self, ids: list[str], since: int) -> None:
        for run in self._all_runs():
            if run.id in ids:
                self._reject([run], since)

    # Forgets runs whose end the user has seen. If one of them has more to show, the copy gets them all.
    def _reject(self, runs: list[Run], since: int) -> None:
        self.runs = {cell: run for cell, run in self.runs.items() if run not in runs}
        self._strays = [run for run in self._strays if run not in runs]
        if any(run.is_running or run.version > since for run in runs):
            for run in runs:
                run.leave()
            self._strays += runs

    # Output of saved code may depend on the rejected code, so it goes too. Without such code, it stays.
    def _reject_edits(self, page: str) -> None:
        edits = [edit for edit in self._edits if edit.page == page]
        if any(edit.changes_code for edit in edits):
            self._blocked_until = 0
            for edit in edits:
                edit.is_rejected = True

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
        own = [run for run in self._all_runs() if run.page == page]
        for run in own:
            run.heard = now
            if not run.is_orphan:
                run.seen = run.version
        runs = []
        for run in self.runs.values():
            is_missed = has is not None and (run.version if run.is_away else run.written) > has
            if is_missed or run.noted > since:
                runs.append({**describe(run), "isMissed": is_missed})
        notice, self._notice = self._notice, None
        return {
            "stamp": now,
            "runs": runs,
            "running": [run.id for run in self.runs.values() if run.is_running],
            "hash": None if has is None else self._head,
            "isUnsaved": any(run.version > run.settled for run in own),
            "notice": notice,
        }

    def _all_runs(self) -> list[Run]:
        return [*self._strays, *self.runs.values()]

    def unkept_runs(self) -> list[Run]:
        return [run for run in self._all_runs() if run.version > run.settled]

    # Whether output exists only here, because no file can be written.
    def is_stuck(self) -> bool:
        return self._has_failed and bool(self.unkept_runs())

    def is_needed(self, kernels) -> bool:
        can_undo = any(edit.changes_code for edit in self._edits)
        return can_undo or bool(self.unkept_runs()) or any(run.kernel in kernels for run in self._all_runs())

    def must_undo(self) -> bool:
        return any(edit.is_rejected for edit in self._edits)

    def write_if_due(self) -> None:
        now = stamp()
        due = [run for run in self.unkept_runs() if is_unattended(run)]
        # A run that goes on waits for the pause, unless no file has it at all.
        is_urgent = self.must_undo() or any(not run.is_running or not run.settled for run in due)
        if now > self._blocked_until and (is_urgent or (due and now - self._written_at > PAUSE)):
            self._blocked_until = now + PAUSE
            self.write(due)
            if not self.must_undo():
                # Big notebooks must leave the server time for its pages.
                self._blocked_until = now + 10 * (stamp() - now)

    def write(self, due: list[Run]) -> None:
        try:
            hindrance = self._write_notebook(due)
        except Exception as error:
            hindrance = f"the notebook cannot be written ({text_of(error)})"
        rest = [run for run in self.unkept_runs() if run in due or is_unattended(run)]
        if rest:
            self._write_copy(rest, REJECTED if all(run in self._strays for run in rest) else hindrance or CHANGED)
        self._strays = [run for run in self._strays if run.is_running or run.version > run.settled]
        self._has_failed, self._written_at = False, stamp()

    # Takes rejected code out of the file, and puts runs into it. Returns what keeps it from doing so, if anything.
    def _write_notebook(self, due: list[Run]) -> str | None:
        data, former = self._files.read(self.path)
        if data is None or former != self._head:
            self._edits = [edit for edit in self._edits if not edit.is_rejected]
            return CHANGED
        if not self._files.is_writable(self.path):
            return READ_ONLY
        notebook = self._files.parse(self.path, data)
        cells = notebook["cells"]
        undone = undo_edits(cells, self._edits)
        for run in list(self.runs.values()):
            if run.written and any(edit.source == run.source and edit.id in (None, run.cell) for edit in undone):
                run.settled = 0
                self._strays.append(self.runs.pop(run.cell))
        before = {id(cell): dict(cell) for cell in cells}
        placed = place_runs(notebook, [run for run in self.runs.values() if run in due])
        if self._files.is_paired(self.path) and [cell["source"] for cell in cells] != [cell["source"] for cell in before.values()]:
            return PAIRED
        head = self._files.write(self.path, notebook, former) if placed or undone else former
        if head is None:
            return CHANGED
        self._edits = [edit for edit in self._edits if not edit.is_rejected]
        for run, at in placed.items():
            cell = cells[at]
            if not run.written and not run.is_saved:
                self._edits.append(Edit(run.page, cell.get("id"), cell["source"], at, before.get(id(cell))))
            run.written = run.settled = run.version
            run.index, run.source = at, cell["source"]
        if placed or undone:
            self._add_version(head)
        return None

    def _add_version(self, head: str) -> None:
        recent, former = list(self._versions)[-20:], self._head
        self._versions = {each: at for each, at in self._versions.items() if each in recent or each in self._held_by_pages}
        self._head, self._versions[head] = head, stamp()
        written = [{**describe(run), "written": run.written} for run in self.runs.values() if run.written]
        # Without the receipt, a page only asks before it saves.
        with suppress(OSError):
            self._files.write_receipt(head, {"versions": self._versions, "runs": written}, former)

    def _write_copy(self, runs: list[Run], hindrance: str) -> None:
        former = self._copy.path
        try:
            self._copy.write(self.path, runs)
        except Exception as error:
            if not self._has_failed:
                self._notice = f"The output of {self.path} cannot be saved ({text_of(error)}). The session retries until it stops."
            self._has_failed = True
            raise
        for run in runs:
            run.settled = run.version
        if self._copy.path != former or self._has_failed:
            # JupyterLab shows the first 140 characters.
            self._notice = f"The output is in {self._copy.path}, because {hindrance}."


def is_unattended(run: Run) -> bool:
    return run.is_left or stamp() - run.heard > SILENCE


def text_of(error: Exception) -> str:
    return getattr(error, "strerror", None) or str(error)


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
