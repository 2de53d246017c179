"""A model of a notebook in a tab, which does what page.js, draft.js and JupyterLab do."""
import itertools
import json
from dataclasses import dataclass, field, replace
from types import SimpleNamespace
from unittest import mock

import nbformat

from extension import connection

ids = (f"id{number}" for number in itertools.count())


def notebook_of(sources, texts=None):
    cells = [nbformat.v4.new_code_cell(source, id=cell) for cell, source in sources.items()]
    for cell in cells:
        if (texts or {}).get(cell.id):
            cell.outputs.append(nbformat.v4.new_output("stream", text=texts[cell.id]))
            cell.execution_count = 1
    return nbformat.v4.new_notebook(cells=cells)


def text_of(outputs):
    return "".join(each.get("text") or each.get("ename") or each["data"]["text/plain"] for each in outputs)


def signed(kind, content, request):
    parts = ({"msg_type": kind, "msg_id": next(ids)}, {"msg_id": request}, {}, content)
    return [b"<IDS|MSG>", b"signature", *(json.dumps(part).encode() for part in parts)]


class JupyterConnection:
    """Stands in for Jupyter's side of a WebSocket."""

    kernel_id = "kernel"
    subprotocol = None

    def __init__(self, client, log):
        self.session = SimpleNamespace(session=client)
        self.channels = {name: mock.NonCallableMock(channel=name) for name in ("shell", "stdin")}
        self.log = log

    def connect(self, *_):
        pass

    disconnect = handle_incoming_message = handle_outgoing_message = connect


@dataclass
class Cell:
    id: str
    source: str
    text: str = ""
    type: str = "code"

    def as_json(self):
        if self.type != "code":
            return nbformat.v4.new_markdown_cell(self.source, id=self.id)
        outputs = [{"output_type": "stream", "name": "stdout", "text": self.text}] if self.text else []
        return {"id": self.id, "cell_type": "code", "source": self.source, "metadata": {}, "outputs": outputs, "execution_count": 1 if self.text else None}


@dataclass
class Shown:
    """The last run of a cell."""

    id: str
    is_foreign: bool = False
    has_ended: bool = False
    has_begun: bool = True
    is_saved: bool = False


@dataclass
class Saved:
    hash: str
    cells: list
    is_recovered: bool = False
    is_unknown: bool = False
    replaced: list = field(default_factory=list)


def cells_of(notebook_cells):
    return [Cell(cell["id"], cell["source"], text_of(cell.get("outputs", [])), cell["cell_type"]) for cell in notebook_cells]


def code_of(cells):
    return [(cell.id, cell.type, cell.source) for cell in cells]


class Page:
    def __init__(self, server, path="a.ipynb"):
        self.server, self.path = server, path
        self.socket = connection.watched_connection(JupyterConnection, server.keeper)(next(ids), server.log)
        self.socket.connect()
        self._load()

    def _load(self):
        self.id, self.since, self.number, self.shown, self._sent = next(ids), 0, 0, {}, None
        self.cells = cells_of(self.server.cells(self.path))
        self._note_saved()

    def _note_saved(self):
        self.saved = Saved(self.server.keeper.files.read(self.path)[1], [replace(cell) for cell in self.cells])

    def cell(self, id):
        return next((cell for cell in self.cells if cell.id == id), None)

    def is_edited(self):
        return self.saved.is_recovered or code_of(self.cells) != code_of(self.saved.cells)

    def edit(self, id, source):
        """Changes a cell, which is new if the page lacks it."""
        if not self.cell(id):
            self.cells.append(Cell(id, ""))
        self.cell(id).source = source
        self.send_draft()

    def queue(self, id, is_marked=True):
        """Sends a cell to the kernel. Returns the id of the request."""
        cell, former = self.cell(id), self.shown.get(id)
        if former and former.has_ended and (former.is_foreign or self._is_withdrawn(id)):
            self.saved.replaced.append(former.id)
        cell.text = ""
        mark = {"path": self.path, "hash": self.saved.hash, "page": self.id, "index": self.cells.index(cell), "isSaved": not self.is_edited(), "since": self.since}
        mark["number"] = self.number
        request = self.send("execute_request", {"code": cell.source}, {"cellId": id, **({"atelier": mark} if is_marked else {})})
        if is_marked:
            self.shown[id] = Shown(request)
            self.send_draft()
        return request

    def run(self, id, code=None, is_marked=True):
        """Starts a cell, after an edit if there is code. Returns the id of the request."""
        if code:
            self.edit(id, code)
        request = self.queue(id, is_marked)
        self.server.publish(request, "execute_input", execution_count=1)
        return request

    def send(self, kind, content, metadata=None):
        header = {"msg_type": kind, "msg_id": next(ids)}
        self.socket.handle_incoming_message(json.dumps({"header": header, "metadata": metadata, "content": content}))
        return header["msg_id"]

    def receive(self, request, kind, **content):
        self.socket.handle_outgoing_message(SimpleNamespace(channel="stdin"), signed(kind, content, request))

    def _is_withdrawn(self, id):
        run, cell = self.shown[id], self.cell(id)
        return run.has_ended and run.has_begun and not (cell and cell.text)

    def send_draft(self):
        entries = []
        for cell in self.cells:
            run = self.shown[cell.id] if cell.type == "code" and cell.id in self.shown and not self._is_withdrawn(cell.id) else None
            at = next((at for at, each in enumerate(self.saved.cells) if each.id == cell.id), None)
            is_as_saved = at is not None and (self.saved.cells[at].type, self.saved.cells[at].text) == (cell.type, cell.text)
            is_whole = (not run or run.has_ended) if self.saved.is_unknown else not run and not is_as_saved
            content = cell.as_json() if is_whole else {"id": cell.id, "cell_type": cell.type, "source": cell.source, "metadata": {}}
            entries.append({"cell": content, "run": run and run.id, "savedAt": None if is_whole else at, "isAsSaved": is_as_saved, "isWhole": is_whole})
            entries[-1]["isRunning"] = run and not run.has_ended and run.id not in self.server.results
        withdrawn = [*self.saved.replaced, *(run.id for id, run in self.shown.items() if self._is_withdrawn(id))]
        text = json.dumps({"cells": entries, "metadata": {}, "nbformat_minor": 5, "hash": self.saved.hash, "isEdited": self.is_edited(), "withdrawn": withdrawn})
        if text == self._sent or not (self._sent or self.shown or self.is_edited()):
            return
        self._sent, self.number = text, self.number + 1
        if not self.server.keeper.take_draft(self.path, self.id, self.since, {**json.loads(text), "number": self.number}):
            self.saved.is_unknown = True
            self.send_draft()

    def tell(self, reason):
        return self.server.keeper.answer(self.path, self.id, self.saved.hash, self.since, reason)

    def ask(self, reason="routine"):
        """Asks for news, and shows them."""
        news, has_all = self.tell(reason), True
        for run in news["runs"]:
            is_own, other, cell = run["page"] == self.id, self.shown.get(run["cell"]), self.cell(run["cell"])
            if (other and other.id == run["id"]) or not (is_own or run["isMissed"] or (self.since == 0 and run["isRunning"] and run["isForFile"])):
                continue
            is_free = not other or (not is_own and other.has_ended and (other.is_saved or other.is_foreign))
            if cell and cell.type == "code" and is_free and (is_own or cell.source == run["code"]):
                self.shown[cell.id] = Shown(run["id"], is_foreign=not is_own)
            elif run["isMissed"] and not is_own:
                has_all = False
        for id, run in self.shown.items():
            cell = self.cell(id)
            if not run.has_ended and run.id in self.server.results and cell and cell.type == "code":
                result = self.server.results[run.id]
                cell.text, run.has_ended, run.has_begun = result or cell.text, True, result is not None
        self.since = news["stamp"]
        if has_all and news["hash"]:
            self.saved.hash = news["hash"]
        if news["number"] < self.number and self._sent:
            self._sent = "forgotten"
        self.send_draft()
        return news

    def has_conflict(self):
        self.ask("save")
        return self.saved.hash != self.server.keeper.files.read(self.path)[1]

    def save(self, **sources):
        """Saves, with these cells instead of its own if there are any. Overwrites changes of the file."""
        self.ask("save")
        self.cells = [Cell(id, source, self.cell(id).text if self.cell(id) else "") for id, source in sources.items()] or self.cells
        self.save_as(self.path)
        self._note_saved()
        for run in self.shown.values():
            run.is_saved = run.has_ended
        self.send_draft()

    def save_as(self, path):
        self.number += 1
        runs = {at: self.shown[cell.id] for at, cell in enumerate(self.cells) if cell.id in self.shown and cell.type == "code"}
        mark = {"path": self.path, "page": self.id, "since": self.since, "hash": self.saved.hash, "number": self.number}
        mark |= {"shown": {run.id: run.has_ended for run in runs.values()}, "places": {run.id: at for at, run in runs.items()}}
        content = {"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": [cell.as_json() for cell in self.cells]}
        self.server.contents.save({"type": "notebook", "content": content, "atelier": mark}, path)

    def offers(self):
        return self.server.keeper.offers(self.path, self.id)["versions"]

    def choose(self, choice):
        """Decides about the newest unsaved version."""
        answer = self.server.keeper.choose(self.path, self.id, self.offers()[0]["id"], choice)
        if choice == "unsaved":
            self.cells, self.shown, self.since, self.saved.is_recovered = cells_of(answer["notebook"]["cells"]), {}, 0, True
            self.ask("return")
        return answer

    def reload(self):
        self.tell("reload")
        self._load()
        return self.ask("return")

    def close(self, reason="leave"):
        if reason == "leave":
            self.send_draft()
        self.socket.disconnect()
        self.tell(reason)
