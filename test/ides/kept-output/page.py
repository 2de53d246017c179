"""A model of a notebook in a tab, which does what page.js and JupyterLab do."""
import itertools
import json
from types import SimpleNamespace
from unittest import mock

import nbformat

from extension import connection

ids = (f"id-{number}" for number in itertools.count())


def notebook_of(sources, texts=None):
    cells = [nbformat.v4.new_code_cell(source, id=cell) for cell, source in sources.items()]
    for cell in cells:
        if (texts or {}).get(cell.id):
            cell.outputs.append(nbformat.v4.new_output("stream", text=texts[cell.id]))
    return nbformat.v4.new_notebook(cells=cells)


def text_of(outputs):
    return "".join(each.get("text") or each["data"]["text/plain"] for each in outputs)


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


class Page:
    def __init__(self, server, path="a.ipynb"):
        self.server, self.path = server, path
        self.socket = connection.watched_connection(JupyterConnection, server.keeper)(next(ids), server.log)
        self.socket.connect()
        self._load()

    def _load(self):
        cells = self.server.cells(self.path)
        self.id, self.since = next(ids), 0
        self.hash = self.server.keeper.files.read(self.path)[1]
        # By cell: the code and the output in the page, the code in the file, and the run that the page shows.
        self.sources = {cell.id: cell.source for cell in cells}
        self.texts = {cell.id: text_of(cell.outputs) for cell in cells}
        self._saved = dict(self.sources)
        self.shown = {}
        self._ended = set()

    def run(self, cell, code=None, is_marked=True):
        """Starts a cell, which is new if the page lacks it. Returns the id of the request."""
        self.sources[cell], self.texts[cell] = code or self.sources[cell], ""
        source = self._saved.setdefault(cell, None)
        mark = {"path": self.path, "hash": self.hash, "page": self.id, "index": list(self._saved).index(cell), "source": source}
        metadata = {"cellId": cell, **({"atelier": mark} if is_marked else {})}
        request = self.shown[cell] = self.send("execute_request", {"code": self.sources[cell]}, metadata)
        self.server.publish(request, "execute_input", execution_count=1)
        return request

    def send(self, kind, content, metadata=None):
        header = {"msg_type": kind, "msg_id": next(ids)}
        self.socket.handle_incoming_message(json.dumps({"header": header, "metadata": metadata, "content": content}))
        return header["msg_id"]

    def receive(self, request, kind, **content):
        self.socket.handle_outgoing_message(SimpleNamespace(channel="stdin"), signed(kind, content, request))

    def tell(self, reason, withdrawn=()):
        return self.server.keeper.answer(self.path, self.id, self.hash, self.since, reason, list(withdrawn))

    def ask(self, reason="routine", withdrawn=()):
        """Asks for news, and shows them."""
        news, has_all = self.tell(reason, withdrawn), True
        for run in news["runs"]:
            if run["page"] != self.id and (run["isMissed"] or (self.since == 0 and run["isRunning"])):
                is_free = self.shown.get(run["cell"]) in (None, run["id"], *self._ended)
                if is_free and self.sources.get(run["cell"]) in (run["code"], run["source"]):
                    self.shown[run["cell"]] = run["id"]
                elif run["isMissed"]:
                    has_all = False
        for cell, request in self.shown.items():
            if request in self.server.results:
                self.texts[cell] = self.server.results[request]
                self._ended.add(request)
        self.since = news["stamp"]
        if has_all and news["hash"]:
            self.hash = news["hash"]
        return news

    def has_conflict(self):
        self.ask("save")
        return self.hash != self.server.keeper.files.read(self.path)[1]

    def save(self, **sources):
        """Saves, with these cells instead of its own if there are any. Overwrites changes of the file."""
        self.ask("save")
        self.sources = sources or self.sources
        self.save_as(self.path)
        self.hash = self.server.keeper.files.read(self.path)[1]
        self._saved = dict(self.sources)

    def save_as(self, path):
        shown = {request: request in self._ended for request in self.shown.values()}
        mark = {"path": self.path, "page": self.id, "since": self.since, "shown": shown}
        self.server.contents.save({"type": "notebook", "content": notebook_of(self.sources, self.texts), "atelier": mark}, path)

    def reload(self):
        self.tell("discard")
        self._load()
        return self.ask("return")

    def close(self, reason="leave"):
        self.socket.disconnect()
        self.tell(reason)
