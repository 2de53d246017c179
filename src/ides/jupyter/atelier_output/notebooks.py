# Keeps the tabs of one notebook. If a tab will not save, its output goes into the file, and the rest into an unsaved version.
from __future__ import annotations

from contextlib import suppress

from .files import Files
from .outputs import stamp
from .runs import Run, place_runs
from .tabs import ORIGIN, SECOND, Tab
from .unsaved import differences

# The pause between writes while cells run, and after a write has failed.
PAUSE = 30 * SECOND
# The time that a page gets to save, after it has announced that.
SAVING = 20 * SECOND
# How long a tab is remembered after its kernel is gone and its work is on the disk.
MEMORY = 300 * SECOND


class Notebook:
    def __init__(self, path: str, files: Files) -> None:
        self.path = path
        self.tabs: dict[str, Tab] = {}
        self._files = files
        # The hashes of the file that a page loaded or saved, and of those that were made from it here. Each has the
        # stamp up to which it contains kept output. Only the last of them, the head, is ever overwritten.
        self._versions: dict[str, int] = {}
        self._held_by_pages: set[str] = set()
        self._head: str | None = None
        self._written_at = 0
        self._blocked_until = 0
        self._has_failed = False
        self._notice: str | None = None

    @property
    def place(self) -> str:
        return self._files.os_path(self.path)

    def runs(self) -> dict[str, Run]:
        return {run.id: run for tab in self.tabs.values() for run in tab.runs}

    # Returns the tab of a page that has just made a request, and has the news up to `since`.
    def tab(self, page: str, since: int) -> Tab:
        if page not in self.tabs:
            self.tabs[page] = Tab(page)
            if version := self._files.unsaved.read(self.place, page):
                self.tabs[page].restore(version, since)
        self.tabs[page].heard = stamp()
        return self.tabs[page]

    # Notes which file a page has, and keeps that file, because another program may replace it.
    def note_file(self, tab: Tab, file_hash: str) -> None:
        if file_hash != tab.hash or file_hash not in self._versions:
            data, current = self._files.read(self.path)
            if current == file_hash != self._head:
                self._start_from(current, [])
            if file_hash != tab.hash:
                tab.hash, tab.base = file_hash, data if current == self._head and file_hash in self._versions else None

    def start(self, tab: Tab, run: Run, file_hash: str) -> None:
        file_hash = tab.saved_over.get(file_hash, file_hash)
        self.note_file(tab, file_hash)
        run.is_for_file &= file_hash in self._versions
        # The file has room for one result. Another tab's result that this page has not loaded goes into that tab's version.
        for other in self.tabs.values() if run.is_for_file else []:
            for each in other.runs if other is not tab else []:
                is_unknown = each.is_running or each.version > each.settled or each.written > self._versions[file_hash]
                if each.is_for_file and each.index == run.index and is_unknown:
                    each.is_for_file, each.settled, other.changed = False, 0, stamp()
        tab.start(run)

    # A page loads the file again. That stops no cell, so the results of running cells need a place.
    def before_reload(self, tab: Tab) -> None:
        tab.keep_running()
        if any(run.is_running for run in tab.runs) and not self.will_take_all(tab):
            self._notice = "A cell is still running. Its output goes into an unsaved version, which you get when you open the notebook again."

    def before_save(self) -> None:
        self._blocked_until = stamp() + SAVING

    # A page has saved. The mark names the runs that it shows, whether they have ended there, and their positions.
    def after_save(self, tab: Tab, mark: dict) -> None:
        shown, runs = mark["shown"], self.runs()
        tab.base, tab.hash = self._files.read(self.path)
        tab.origin = None
        tab.saved_over = {mark.get("hash"): tab.hash}
        self._start_from(tab.hash, tab.runs)
        self._blocked_until = 0
        cells = {run.cell for run in tab.runs if run.id in shown}
        for run in runs.values():
            if run.id in shown:
                run.is_for_file = run.is_in_file = True
                run.index = mark.get("places", {}).get(run.id, run.index)
            is_given_up = run in tab.runs and not run.is_running and (run.cell in cells or not run.is_complete)
            if shown.get(run.id, is_given_up) and run.version <= mark["since"]:
                run.settled = run.version
        if mark.get("number", 0) >= tab.number:
            tab.number, tab.draft = mark.get("number", 0), None
        for other in self.tabs.values():
            if other.kept and any(run.id in shown for run in other.runs):
                other.changed = stamp()
        if all(run.is_running for run in tab.unsaved_runs()):
            self._files.unsaved.remove(self.place, tab.page)
            tab.kept = 0

    # Begins with a file that Atelier has not written. It knows nothing of the runs that went before, except for these.
    def _start_from(self, file_hash: str | None, known: list[Run]) -> None:
        self._head, self._versions, self._held_by_pages = file_hash, {file_hash: stamp()}, {file_hash}
        for run in self.runs().values():
            run.is_for_file, run.written = run.is_for_file and run in known, 0

    # Takes these runs from their tabs, and returns them.
    def release(self, ids) -> list[Run]:
        runs = [run for run in self.runs().values() if run.id in ids]
        for tab in self.tabs.values():
            if any(run in runs for run in tab.runs):
                tab.runs, tab.changed = [run for run in tab.runs if run not in runs], stamp()
        for run in runs:
            run.after_draft = -1
        return runs

    # Answers a page that has the file with this hash. The question confirms the output of the page's own runs.
    def news(self, tab: Tab, file_hash: str, since: int, reason: str) -> dict:
        if reason == "save":
            self.before_save()
        if reason != "routine" and file_hash not in self._versions:
            self._recall(file_hash)
        has = self._versions.get(file_hash)
        # git may have restored the very version that the page has.
        if has is not None and file_hash != self._head and self._files.read(self.path)[1] != self._head:
            has = None
        if has is not None:
            self._held_by_pages.add(file_hash)
        for run in tab.runs:
            if not run.is_orphan:
                run.seen = run.version
        runs = []
        for owner in self.tabs.values():
            for run in {run.cell: run for run in owner.runs if run.is_running or run.has_begun or owner is tab}.values():
                # A page that showed a failed run instead of the saved result would save it.
                is_coming = run.is_away and run.is_for_file and (run.is_running or (run.version > run.settled and run.has_succeeded))
                is_missed = has is not None and (is_coming or run.written > has)
                if not run.is_withdrawn and (is_missed or run.noted > since):
                    runs.append({**describe(run), "page": owner.page, "isMissed": is_missed})
        notice, self._notice = self._notice, None
        return {
            "stamp": stamp(),
            "runs": sorted(runs, key=lambda run: run["version"]),
            "running": [run.id for run in self.runs().values() if run.is_running],
            "hash": None if has is None else self._head,
            "isUnsaved": tab.has_unsaved(),
            "number": tab.number,
            "notice": notice,
        }

    # Learns from the receipt what an earlier server has added to the file that a sleeping page had.
    def _recall(self, file_hash: str) -> None:
        data, head = self._files.read(self.path)
        receipt = self._files.read_receipt(head) if head not in (None, file_hash) else None
        if receipt and file_hash in receipt["versions"]:
            if head != self._head:
                self._start_from(head, [])
            self._versions = receipt["versions"]
            cells, known, tab = self._files.parse(self.path, data)["cells"], self.runs(), self.tab(f"receipt{stamp()}", 0)
            tab.runs = [Run.restored(record, cells) for record in receipt["runs"] if record["id"] not in known]
            for run in tab.runs:
                run.settled = run.version

    # Whether work exists only here, because no file can be written.
    def is_stuck(self) -> bool:
        return self._has_failed and any(tab.is_due() for tab in self.tabs.values())

    def forget_old_tabs(self, kernels) -> None:
        for page, tab in list(self.tabs.items()):
            if not (tab.is_due() or stamp() - tab.heard < MEMORY or any(run.kernel in kernels for run in tab.runs)):
                del self.tabs[page]

    def write_if_due(self) -> None:
        now = stamp()
        for tab in self.tabs.values():
            # Such a page has no reason to ask, and more output may come from a thread.
            if not tab.has_unsaved() and not tab.kept:
                tab.calm, tab.changed = now, 0
        due = [tab for tab in self.tabs.values() if tab.is_unattended() and tab.is_due(now - self._written_at > PAUSE)]
        if due and now > self._blocked_until:
            self._blocked_until = now + PAUSE
            self.write(due)
            # Big notebooks must leave the server time for its pages.
            self._blocked_until = now + 10 * (stamp() - now)

    def write(self, tabs: list[Tab]) -> None:
        # Output that the file cannot take goes into the unsaved version.
        with suppress(Exception):
            self._write_output([run for tab in tabs for run in tab.runs_for_file()])
        try:
            for tab in tabs:
                self.write_version(tab)
                tab.kept = stamp()
        except Exception as error:
            if not self._has_failed:
                reason = getattr(error, "strerror", None) or error
                self._notice = f"The output of {self.path} cannot be saved ({reason}). The session retries until it stops."
            self._has_failed = True
            raise
        self._has_failed, self._written_at = False, stamp()

    def _write_output(self, runs: list[Run]) -> None:
        data, former = self._files.read(self.path) if runs else (None, None)
        if data is None or former != self._head or not self._files.is_writable(self.path):
            return
        notebook = self._files.parse(self.path, data)
        placed = place_runs(notebook["cells"], runs)
        if not placed or not (head := self._files.write(self.path, notebook, former)):
            return
        for at, run in placed.items():
            run.index, run.is_in_file, run.written, run.settled = at, True, stamp(), run.version
        recent = list(self._versions)[-20:]
        self._versions = {each: at for each, at in self._versions.items() if each in recent or each in self._held_by_pages}
        self._head, self._versions[head] = head, stamp()
        written = {run.index: run.record() for run in sorted(self.runs().values(), key=lambda run: run.written) if run.written}
        self._files.write_receipt(head, {"versions": self._versions, "runs": list(written.values())}, former)

    # Writes the unsaved version of a tab, or removes it if the file has everything.
    def write_version(self, tab: Tab) -> None:
        version = tab.has_unsaved() and tab.version(self._files.parse_or_empty(self.path, tab.base))
        if version and differences(self.saved_cells(), version["cells"]):
            origin = tab.origin or tab.hash
            version["metadata"][ORIGIN] = self._head if origin in self._versions else origin
            self._files.unsaved.write(self.place, tab.page, version)
        else:
            self._files.unsaved.remove(self.place, tab.page)

    def saved_cells(self) -> list[dict]:
        return self._files.parse_or_empty(self.path, self._files.read(self.path)[0])["cells"]

    # Whether a tab's version is only there until its running cells end, and their output goes into the file.
    def will_take_all(self, tab: Tab) -> bool:
        is_running = all(run.is_running and run.is_for_file for run in tab.unsaved_runs())
        return is_running and not tab.is_edited() and self._files.read(self.path)[1] == self._head


def describe(run: Run) -> dict:
    flags = {"isRunning": run.is_running, "isOrphan": run.is_orphan, "isAway": run.is_away, "isForFile": run.is_for_file}
    return {**run.record(), **flags, "kernel": run.kernel, "count": run.count, "prompt": run.prompt, "isEmpty": not run.outputs.pieces}
