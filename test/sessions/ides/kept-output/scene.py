"""The extension with Jupyter's real contents manager. The kernel, the WebSockets and the clock are fakes."""
import itertools
import json
import os
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

import nbformat
from jupyter_server.services.contents.filemanager import FileContentsManager

from extension import connection, keeper, outputs

NOTEBOOK = "a.ipynb"
COPY = "a-output.ipynb"
ids = (f"id-{number}" for number in itertools.count())


def notebook_of(**sources):
    cells = [nbformat.v4.new_code_cell(source, id=cell) for cell, source in sources.items()]
    return nbformat.v4.new_notebook(cells=cells)


def signed(kind, content, request):
    parts = ({"msg_type": kind, "msg_id": next(ids)}, {"msg_id": request}, {}, content)
    return [b"<IDS|MSG>", b"signature", *(json.dumps(part).encode() for part in parts)]


class Kernels(dict):
    get_kernel = dict.get


class JupyterConnection:
    """Stands in for Jupyter's side of a WebSocket."""

    kernel_id = "kernel"
    subprotocol = None

    def __init__(self, client, log):
        self.session = SimpleNamespace(session=client)
        self.channels = {name: mock.Mock(channel=name) for name in ("shell", "stdin")}
        self.log = log

    def connect(self, *_):
        pass

    disconnect = handle_incoming_message = handle_outgoing_message = connect


class Page:
    """A tab that has loaded the notebook."""

    def __init__(self, scene):
        self.id = next(ids)
        self.hash = scene.keeper.files.read(NOTEBOOK)[1]
        self.socket = connection.watched_connection(JupyterConnection, scene.keeper)(self.id, scene.log)
        self.socket.connect()
        self._scene = scene
        self._cells = scene.cells()

    def run(self, cell, code=None, is_marked=True):
        """Starts a cell, and returns the id of the request."""
        index, source = next((at, each.source) for at, each in enumerate(self._cells) if each.id == cell)
        mark = {"path": NOTEBOOK, "hash": self.hash, "page": self.id, "index": index, "source": source}
        metadata = {"cellId": cell, **({"atelier": mark} if is_marked else {})}
        request = self.send("execute_request", {"code": code or source}, metadata)
        self._scene.publish(request, "execute_input", execution_count=1)
        return request

    def send(self, kind, content, metadata=None):
        header = {"msg_type": kind, "msg_id": next(ids)}
        self.socket.handle_incoming_message(json.dumps({"header": header, "metadata": metadata, "content": content}))
        return header["msg_id"]

    def receive(self, request, kind, **content):
        self.socket.handle_outgoing_message(SimpleNamespace(channel="stdin"), signed(kind, content, request))

    def confirm(self, is_saving=False):
        """Asks for news, which confirms the output of this page's runs."""
        return self._scene.keeper.notebooks[NOTEBOOK].news(self.id, self.hash, 0, is_saving)

    def save(self, **sources):
        self._scene.contents.save({"type": "notebook", "content": notebook_of(**sources)}, NOTEBOOK)
        self.hash = self._scene.keeper.files.read(NOTEBOOK)[1]

    def close(self):
        self.socket.disconnect()


class Scene(unittest.TestCase):
    """Begins with a notebook with the cells a and b, which `self.page` has open."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.now = outputs.stamp() * 1000
        self._patch(mock.patch.dict(os.environ, HOME=folder.name))
        self._patch(mock.patch.object(outputs, "time", SimpleNamespace(time_ns=lambda: self.now)))
        timer = self._patch(mock.patch.object(keeper.ioloop, "PeriodicCallback"))
        self.log = mock.Mock()
        self.kernel = mock.Mock(kernel_name="python3")
        self.contents = FileContentsManager(root_dir=folder.name)
        self.contents.notary = nbformat.sign.NotebookNotary(secret=b"key", store_factory=nbformat.sign.MemorySignatureStore)
        self.keeper = keeper.Keeper(SimpleNamespace(contents_manager=self.contents, kernel_manager=Kernels(kernel=self.kernel), log=self.log))
        self.contents.register_pre_save_hook(self.keeper.before_save)
        self.contents.register_post_save_hook(self.keeper.after_save)
        self._tick = timer.call_args[0][0]
        self.replace(a="first()", b="second()")
        self.page = Page(self)

    def tearDown(self):
        # The extension logs its faults instead of raising them.
        self.assertEqual(self.log.mock_calls, [])

    def _patch(self, patcher):
        self.addCleanup(patcher.stop)
        return patcher.start()

    def wait(self, seconds=1):
        """Advances the clock and runs the extension's timer once."""
        self.now += seconds * 10**9
        self._tick()

    def publish(self, request, kind, **content):
        self.kernel.connect_iopub.return_value.on_recv.call_args[0][0](signed(kind, content, request))

    def print(self, request, text):
        self.publish(request, "stream", name="stdout", text=text)

    def finish(self, request, text):
        self.print(request, text)
        self.publish(request, "status", execution_state="idle")

    def replace(self, **sources):
        """Writes the notebook without Jupyter, as git does."""
        nbformat.write(notebook_of(**sources), self.folder / NOTEBOOK)

    def cells(self, name=NOTEBOOK):
        return nbformat.read(self.folder / name, as_version=4).cells

    def shown(self, name=NOTEBOOK):
        """Returns the source and the text of the outputs of each cell."""
        return [(cell.source, "".join(each.get("text") or each.data["text/plain"] for each in cell.outputs)) for cell in self.cells(name)]

    def files(self):
        return sorted(path.name for path in self.folder.glob("*.ipynb"))
