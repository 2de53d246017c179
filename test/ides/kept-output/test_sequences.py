"""Plays random sequences of what users do, and checks after each step that no file has rejected code or lacks a result."""
import json
import os
import random
from dataclasses import dataclass
from unittest import mock

import nbformat

from page import Page, notebook_of
from scene import Scene, Server

SEQUENCES = int(os.environ.get("SEQUENCES", "50"))
STEPS = 30


@dataclass(eq=False)
class Ran:
    """What the user knows about a run."""

    request: str
    tab: Page
    path: str
    cell: str
    code: str
    result: str
    is_running: bool = True
    is_rejected: bool = False
    # The user has knowingly thrown the result away, or replaced it.
    may_vanish: bool = False


class Model:
    WEIGHTS = {"edit": 2, "run": 8, "finish": 5, "wait": 4, "save": 2, "save_as": 1, "discard": 2, "reload": 2}
    WEIGHTS |= {"sleep": 5, "wake": 1, "close": 2, "outside_change": 1, "second_tab": 2, "second_session": 1}

    def __init__(self, scene, seed):
        self.scene, self.random, self.steps = scene, random.Random(seed), []
        self.folder = scene.folder / str(seed)
        self.folder.mkdir()
        self.servers = [Server(self.folder, scene.log) for _ in range(2)]
        self.awake, self.asleep, self.runs = [], [], []
        # By notebook: the saved cells, the code that counts as saved by cell, and the sessions that have written since.
        self.saved_cells, self.saved, self.writers = {}, {}, {}
        # By file: the source and the output of each cell.
        self.files = {}
        self.outside_change(path="a.ipynb")

    def play(self):
        for _ in range(STEPS):
            if not self.awake:
                self.open(self.servers[0])
            [action] = self.random.choices(list(self.WEIGHTS), list(self.WEIGHTS.values()))
            tab = self.random.choice(self.awake + self.awake[-1:] * 3)
            self.steps.append(f"{action} {tab.id} {tab.path}")
            getattr(self, action)(tab)
        while any(run.is_running for run in self.runs):
            self.finish()
        self.awake = []
        self.wait(seconds=100)
        lost = [run for run in self.runs if not run.may_vanish and not any(self.has(path, run) for path in self.files)]
        self.scene.assertEqual(lost, [], "every result is in a notebook or a copy")

    def name(self, kind):
        return f"{kind}-{len(self.steps)}"

    def has(self, path, run):
        return any(run.result in text for _, text in self.files.get(path, {}).values())

    def read(self):
        def cells(path):
            return {cell["id"]: ("".join(cell["source"]), json.dumps(cell["outputs"])) for cell in json.loads(path.read_bytes())["cells"]}

        self.files = {path.name: cells(path) for path in self.folder.glob("*.ipynb")}

    def check(self, server):
        """Checks what this session has just written."""
        before = self.files
        self.read()
        for path, saved in self.saved.items():
            cells = self.files[path]
            if cells != before[path]:
                # A session cannot take code back after another one has built on it.
                if self.writers[path] - {server}:
                    saved |= {cell: saved.get(cell, set()) | {source} for cell, (source, _) in before[path].items()}
                self.writers[path].add(server)
            for cell, (source, text) in cells.items():
                ran = [run for run in self.runs if (run.path, run.cell) == (path, cell)]
                allowed = saved.get(cell, set()) | {run.code for run in ran if not run.is_rejected}
                self.scene.assertIn(source, allowed, f"{path} has only code that was saved, or ran and was not rejected")
                # The output of a later run replaces that of an earlier one.
                for run in self.runs[: self.runs.index(ran[-1])] if ran else []:
                    run.may_vanish |= run.result in before[path].get(cell, ("", ""))[1] and run.result not in text
            self.scene.assertLessEqual(self.saved_cells[path], set(cells), "saved cells stay")

    def note_save(self, path, sources):
        """Notes that the user or git has written a notebook, and has replaced what was in it."""
        for run in self.runs:
            run.may_vanish |= self.has(path, run)
        self.saved[path], self.writers[path] = {cell: {source} for cell, source in sources.items()}, set()
        self.saved_cells[path] = set(sources)
        self.read()

    def reject(self, tab):
        for run in self.runs:
            if run.tab is tab and run.path == tab.path:
                run.is_rejected = True
                run.may_vanish |= tab.texts.get(run.cell) == run.result and not self.has(run.path, run)

    def open(self, server, path=None):
        self.awake.append(Page(server, path or self.random.choice(list(self.saved))))
        self.awake[-1].ask("return")

    def edit(self, tab):
        tab.sources[self.random.choice(list(tab.sources))] = self.name("edited")

    def run(self, tab):
        cell = self.random.choice([*tab.sources, self.name("cell")])
        code = self.name("code") if cell not in tab.sources or self.random.random() < 0.6 else tab.sources[cell]
        for run in self.runs:
            run.may_vanish |= run.tab is tab and run.request == tab.shown.get(cell)
        self.runs.append(Ran(tab.run(cell, code), tab, tab.path, cell, code, f"<{self.name('result')}>"))

    def finish(self, _tab=None):
        run = next((run for run in self.runs if run.is_running), None)
        if run:
            run.is_running = False
            run.tab.server.finish(run.request, run.result)

    def wait(self, _tab=None, seconds=None):
        self.scene.now += (seconds or self.random.choice([1, 11, 31])) * 10**9
        for tab in self.awake:
            tab.ask()
        for server in self.servers:
            server.tick()
            self.check(server)

    def save(self, tab):
        answer = self.random.choice(["overwrite", "reload", "cancel"]) if tab.has_conflict() else "overwrite"
        self.steps[-1] += f" {answer}"
        if answer == "overwrite":
            tab.save()
            self.note_save(tab.path, tab.sources)
        elif answer == "reload":
            self.reload(tab)

    def save_as(self, tab):
        path = f"{self.name('saved')}.ipynb"
        tab.save_as(path)
        self.note_save(path, tab.sources)
        self.reject(tab)
        self.close(tab, "discard")
        self.open(tab.server, path)

    def discard(self, tab):
        self.reject(tab)
        self.close(tab, "discard")

    def reload(self, tab):
        self.reject(tab)
        tab.reload()
        self.check(tab.server)

    def close(self, tab, reason="leave"):
        self.awake.remove(tab)
        tab.close(reason)
        self.check(tab.server)

    def sleep(self, tab):
        self.awake.remove(tab)
        self.asleep.append(tab)
        if self.random.random() < 0.5:
            tab.socket.disconnect()
        self.wait(seconds=11)
        if self.random.random() < 0.6:
            self.wake(tab)

    def wake(self, _tab):
        if self.asleep:
            self.awake.append(self.asleep.pop())
            self.awake[-1].socket.connect()

    def outside_change(self, tab=None, path=None):
        sources = {"a": "first()", "b": self.name("git")}
        nbformat.write(notebook_of(sources), self.folder / (path or tab.path))
        self.note_save(path or tab.path, sources)

    def second_tab(self, tab):
        self.open(tab.server, tab.path)

    def second_session(self, tab):
        self.open(self.servers[tab.server is self.servers[0]], tab.path)


class Sequences(Scene):
    def test_files_have_no_rejected_code_and_every_result(self):
        # Signatures take most of the time.
        self.patch(mock.patch.object(nbformat.sign.NotebookNotary, "compute_signature", lambda *_: ""))
        for seed in range(SEQUENCES):
            model = Model(self, seed)
            try:
                model.play()
            except AssertionError as error:
                raise AssertionError("\n".join([str(error), f"Seed {seed}:", *model.steps])) from None
