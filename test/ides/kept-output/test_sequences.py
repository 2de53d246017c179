"""Plays random sequences of what users do. Checks after each step that Atelier has added nothing but output to a file, and
at the end that every result is in a file or in an unsaved version."""
import json
import os
import random
from copy import copy
from dataclasses import dataclass, replace
from unittest import mock

import nbformat

from page import Cell, Page, cells_of, code_of, notebook_of
from scene import Scene, Server

SEQUENCES = int(os.environ.get("SEQUENCES", "20"))
STEPS = 40


@dataclass(eq=False)
class Ran:
    """What the user knows about a run."""

    request: str
    tab: Page
    server: Server
    cell: str
    code: str
    result: str
    # The page had no unsaved change at the start, or the user has saved the run since.
    may_be_in_file: bool
    is_running: bool = True
    has_failed: bool = False
    # The user has knowingly thrown the result away, or replaced it.
    may_vanish: bool = False


class Model:
    EDITS = ("edit", "add", "split", "merge", "cut", "paste", "move", "delete", "undo", "change_type", "clear")
    WEIGHTS = dict.fromkeys(EDITS, 1) | {"run": 9, "run_all": 2, "finish": 7, "fail": 2, "wait": 4, "save": 4, "save_as": 1}
    WEIGHTS |= {"discard": 1, "reload": 1, "sleep": 3, "wake": 1, "leave": 4, "outside_change": 1, "second_tab": 1, "second_session": 1}

    def __init__(self, scene, seed):
        self.scene, self.random, self.steps = scene, random.Random(seed), []
        self.folder = scene.folder / str(seed)
        self.folder.mkdir()
        os.environ["HOME"] = str(self.folder)
        self.servers = [Server(self.folder, scene.log) for _ in range(2)]
        self.awake, self.asleep, self.runs, self.clipboard, self.history = [], [], [], None, {}
        self.files = {}
        self.outside_change(path="a.ipynb")

    def play(self):
        for _ in range(STEPS):
            if not self.awake:
                self.open(self.servers[0], self.random.choice(list(self.files)))
            [action] = self.random.choices(list(self.WEIGHTS), list(self.WEIGHTS.values()))
            tab = self.random.choice(self.awake + self.awake[-1:] * 3)
            self.steps.append(f"{action} {tab.id} {tab.path}")
            if action in self.EDITS:
                self.change(tab, action)
            else:
                getattr(self, action)(tab)
            self.check()
        while any(run.is_running for run in self.runs):
            self.finish()
        self.awake = []
        self.wait(seconds=100)
        self.check()
        kept = "".join(path.read_text() for path in self.folder.rglob("*.ipynb") if ".ipynb_checkpoints" not in path.parts)
        lost = [(run.result, run.tab.id, run.cell) for run in self.runs if not run.may_vanish and run.result not in kept]
        self.scene.assertEqual(lost, [], "every result is in a file or an unsaved version")

    def name(self, kind):
        return f"{kind}-{len(self.steps)}"

    def read(self):
        return {path.name: cells_of(nbformat.v4.rwbase.rejoin_lines(nbformat.from_dict(json.loads(path.read_bytes()))).cells) for path in sorted(self.folder.glob("*.ipynb"))}

    def check(self):
        before, self.files = self.files, self.read()
        self.scene.assertEqual({path: code_of(cells) for path, cells in self.files.items()}, {path: code_of(cells) for path, cells in before.items()}, "only a save changes code")
        for old, new in [pair for path in before for pair in zip(before[path], self.files[path]) if pair[0].text != pair[1].text]:
            [run] = [run for run in self.runs if new.text.startswith(run.result[:-1] + ":")]
            self.scene.assertEqual((run.code, run.may_be_in_file), (new.source, True), "output is below the saved code that ran")
            self.scene.assertTrue(not (run.is_running or run.has_failed) or not old.text.endswith(">"), "only a success replaces a result")

    def give_up(self, texts):
        for run in self.runs:
            run.may_vanish |= any(run.result in text for text in texts)

    def note_write(self, path):
        """Notes that the user or git has written a notebook, and has replaced what was in it."""
        former, self.files = self.files.get(path, []), self.read()
        self.give_up([cell.text for cell in former if all(cell.text != each.text for each in self.files[path])])

    def note_saved_runs(self, tab):
        for run in self.runs:
            run.may_be_in_file |= any(run.request == each.id for each in tab.shown.values())

    def reject(self, page):
        for run in self.runs:
            run.may_vanish |= run.tab is page

    def open(self, server, path):
        tab = Page(server, path)
        self.awake.append(tab)
        tab.ask("return")
        choice = self.random.choice(["later", "saved", "unsaved", "unsaved", "both"])
        if choice == "later" or not tab.offers():
            return
        owner = tab.offers()[0]["id"]
        self.steps.append(f"choose {choice} of {owner} in {tab.id}")
        version = server.keeper.files.unsaved.read(str(self.folder / path), owner)
        # "Keep both" and "Save As" give runs to a tab without a page.
        moved = [run.id for each in server.keeper.notebooks[path].tabs.values() if each.page == owner for run in each.runs]
        tab.choose(choice)
        for run in [run for run in self.runs if run.tab.id == owner or run.request in moved]:
            if choice == "saved":
                run.may_vanish = True
            elif choice == "both":
                run.may_be_in_file = True
            elif run.server is server or not run.is_running:
                run.tab = tab
        if choice == "saved":
            self.give_up([cell.text for cell in cells_of(version["cells"])])
        self.files = {**self.read(), **self.files}

    def change(self, tab, action):
        cells, before = tab.cells, [replace(cell) for cell in tab.cells]
        at = self.random.randrange(len(cells))
        cell, new = cells[at], self.name("cell")
        if action == "edit":
            cell.source = self.name("edited")
        elif action == "add":
            cells.insert(at, Cell(new, self.name("added")))
        elif action == "split":
            cells[at : at + 1] = [Cell(f"{new}a", cell.source[:3], type=cell.type), replace(cell, id=f"{new}b", source=cell.source[3:] or "rest")]
        elif action == "merge":
            cells[at : at + 2] = [Cell(new, "\n".join(each.source for each in cells[at : at + 2]))]
        elif action in ("cut", "delete") and len(cells) > 1:
            self.clipboard = cells.pop(at)
        elif action == "paste" and self.clipboard:
            cells.insert(at, replace(self.clipboard, id=new))
        elif action == "move":
            cells.insert(self.random.randrange(len(cells)), cells.pop(at))
        elif action == "change_type":
            cells[at] = Cell(cell.id, cell.source, type="markdown" if cell.type == "code" else "code")
        elif action == "clear":
            cell.text = ""
        elif action == "undo" and tab.id in self.history:
            texts = {each.id: each.text for each in cells if each.type == "code"}
            tab.cells = [replace(each, text=texts.get(each.id, each.text) if each.type == "code" else "") for each in self.history.pop(tab.id)]
        if action != "undo":
            self.history[tab.id] = before
        self.give_up([each.text for each in before if not tab.cell(each.id) or tab.cell(each.id).text != each.text])
        tab.send_draft()

    def run(self, tab, cell=None):
        cell = cell or self.random.choice(tab.cells)
        if cell.type != "code":
            return
        self.give_up([cell.text])
        for run in self.runs:
            run.may_vanish |= run.tab is tab and run.cell == cell.id
        is_saved = not tab.is_edited()
        self.runs.append(Ran(tab.queue(cell.id), tab, tab.server, cell.id, cell.source, f"<result{len(self.runs)}>", is_saved))
        if self.queue(tab.server)[0] is self.runs[-1]:
            self.begin(tab.server)

    def run_all(self, tab):
        for cell in tab.cells:
            self.run(tab, cell)

    def queue(self, server):
        return [run for run in self.runs if run.is_running and run.server is server]

    def begin(self, server):
        for run in self.queue(server)[:1]:
            server.publish(run.request, "execute_input", execution_count=1)
            server.print(run.request, run.result[:-1] + ":")

    def finish(self, _tab=None, skips=False):
        for run in [run for run in self.runs if run.is_running][:1]:
            run.is_running, run.has_failed = False, skips
            (run.server.fail if skips else run.server.finish)(run.request, run.result)
            run.server.results[run.request] = f"{run.result[:-1]}:{run.result}"
            for skipped in self.queue(run.server) if skips else []:
                skipped.is_running, skipped.may_vanish = False, True
                run.server.skip(skipped.request)
            self.begin(run.server)

    def fail(self, _tab):
        self.finish(skips=True)

    def wait(self, _tab=None, seconds=None):
        self.scene.now += (seconds or self.random.choice([1, 11, 31, 400])) * 10**9
        for tab in self.awake:
            tab.ask()
        for server in self.servers:
            server.tick()

    def save(self, tab):
        answer = self.random.choice(["overwrite", "reload", "cancel"]) if tab.has_conflict() else "save"
        self.steps[-1] += f" {answer}"
        if answer == "reload":
            self.reload(tab)
        elif answer != "cancel":
            tab.save()
            self.note_saved_runs(tab)
            if answer == "overwrite":
                self.note_write(tab.path)
            self.files = self.read()

    def save_as(self, tab):
        path = f"{self.name('saved')}.ipynb"
        tab.save_as(path)
        self.note_saved_runs(tab)
        self.note_write(path)
        for run in self.runs:
            run.may_vanish |= run.tab is tab and not (tab.cell(run.cell) and tab.cell(run.cell).type == "code")
        self.leave(tab, "discard")
        self.check()
        self.open(tab.server, path)

    def discard(self, tab):
        self.reject(tab)
        self.leave(tab, "discard")

    def reload(self, tab):
        for run in self.runs:
            run.may_vanish |= run.tab is tab and not run.is_running
        # The page gets a new name, and its running cells stay with the old one.
        former = copy(tab)
        for run in [run for run in self.runs if run.tab is tab]:
            run.tab = former
        tab.reload()

    def leave(self, tab, reason="leave"):
        self.awake.remove(tab)
        tab.close(reason)

    def sleep(self, tab):
        self.awake.remove(tab)
        self.asleep.append(tab)
        if self.random.random() < 0.5:
            tab.socket.disconnect()
        self.wait(seconds=11)

    def wake(self, _tab):
        if self.asleep:
            self.awake.append(self.asleep.pop())
            self.awake[-1].socket.connect()
            self.awake[-1].ask("return")

    def outside_change(self, tab=None, path=None):
        nbformat.write(notebook_of({"a": "first()", "b": self.name("git")}, {"b": "<saved>"}), self.folder / (path or tab.path))
        self.note_write(path or tab.path)

    def second_tab(self, tab):
        self.open(tab.server, tab.path)

    def second_session(self, tab):
        self.open(self.servers[tab.server is self.servers[0]], tab.path)


class Sequences(Scene):
    def test_files_get_only_output_and_no_result_is_lost(self):
        # Signatures and validation take most of the time.
        self.patch(mock.patch.object(nbformat.sign.NotebookNotary, "compute_signature", lambda *_: ""))
        self.patch(mock.patch.object(nbformat, "validate", lambda *_, **__: None))
        for seed in range(SEQUENCES):
            model = Model(self, seed)
            try:
                model.play()
            except AssertionError as error:
                raise AssertionError("\n".join([str(error), f"Seed {seed}:", *model.steps])) from None
