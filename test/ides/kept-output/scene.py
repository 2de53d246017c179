"""The extension with Jupyter's real contents manager. The kernel, the WebSockets and the clock are fakes."""
import json
import os
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

import nbformat
from jupyter_server.services.contents.filemanager import FileContentsManager

from extension import keeper, outputs
from page import Page, notebook_of, signed, text_of

NOTEBOOK = "a.ipynb"
UNCHANGED = [("first()", ""), ("second()", "")]


class Kernels(dict):
    get_kernel = dict.get


class Server:
    """The Jupyter of one session, with one kernel."""

    def __init__(self, folder, log):
        self.folder, self.log = folder, log
        self.kernel = mock.Mock(kernel_name="python3", shutting_down=False)
        self.contents = FileContentsManager(root_dir=str(folder))
        self.contents.notary = nbformat.sign.NotebookNotary(secret=b"key", store_factory=nbformat.sign.MemorySignatureStore)
        self.make_room = mock.Mock()
        web_app = SimpleNamespace(settings={"atelier_make_room": self.make_room})
        with mock.patch.object(keeper.ioloop, "PeriodicCallback") as timer:
            self.keeper = keeper.Keeper(SimpleNamespace(contents_manager=self.contents, kernel_manager=Kernels(kernel=self.kernel), web_app=web_app, log=log))
        self.tick = timer.call_args[0][0]
        self.contents.save = self.keeper.remembering_marks(self.contents.save)
        self.contents.register_post_save_hook(self.keeper.after_save)
        # The last text of each request that has ended, or None if it was skipped.
        self.results = {}

    def publish(self, request, kind, **content):
        self.kernel.connect_iopub.return_value.on_recv.call_args[0][0](signed(kind, content, request))

    def print(self, request, text):
        self.publish(request, "stream", name="stdout", text=text)

    def finish(self, request, text):
        self.print(request, text)
        self.publish(request, "status", execution_state="idle")
        self.results[request] = text

    def fail(self, request: str, name: str = "NameError") -> None:
        self.publish(request, "error", ename=name, evalue="", traceback=[])
        self.publish(request, "status", execution_state="idle")
        self.results[request] = name

    def skip(self, request):
        self.publish(request, "status", execution_state="idle")
        self.results[request] = None

    def cells(self, name):
        return nbformat.v4.reads((self.folder / name).read_text()).cells


class Scene(unittest.TestCase):
    """Begins with a notebook with the cells a and b, which `self.page` has open. Its folder is not the home."""

    def setUp(self):
        home = tempfile.TemporaryDirectory()
        self.addCleanup(home.cleanup)
        self.home, self.folder = Path(home.name), Path(home.name, "project")
        self.folder.mkdir()
        self.now = outputs.stamp() * 1000
        self.patch(mock.patch.dict(os.environ, HOME=home.name))
        self.patch(mock.patch.object(outputs, "time", SimpleNamespace(time_ns=lambda: self.now)))
        self.patch(mock.patch("os.fsync", lambda _: None))
        self.log = mock.Mock()
        self.server = server = Server(self.folder, self.log)
        self.keeper, self.kernel, self.contents = server.keeper, server.kernel, server.contents
        self.publish, self.print, self.finish = server.publish, server.print, server.finish
        self.replace(a="first()", b="second()")
        self.page = Page(server)

    def tearDown(self):
        # The extension logs its faults instead of raising them.
        self.assertEqual(self.log.mock_calls, [])

    def patch(self, patcher):
        self.addCleanup(patcher.stop)
        return patcher.start()

    def wait(self, seconds=1):
        """Advances the clock and runs the extension's timer once."""
        self.now += seconds * 10**9
        self.server.tick()

    def replace(self, **sources):
        """Writes the notebook without Jupyter, as git does."""
        nbformat.write(notebook_of(sources), self.folder / NOTEBOOK)

    def shown(self, name=NOTEBOOK):
        """Returns the source and the text of the outputs of each cell."""
        return [(cell.source, text_of(cell.outputs)) for cell in self.server.cells(name)]

    def versions(self, name=NOTEBOOK):
        """Returns the unsaved versions of a notebook, each like `shown`."""
        files = self.keeper.files.unsaved.find(str(self.folder / name)).values()
        return [[(cell["source"], text_of(cell.get("outputs", []))) for cell in json.loads(file.read_bytes())["cells"]] for file in files]

    def restart(self):
        """Stops the session and starts it again. The page stays open."""
        self.keeper.write_all()
        results, self.server = self.server.results, Server(self.folder, self.log)
        self.keeper, self.server.results, self.page.server = self.server.keeper, results, self.server

    def files(self):
        return sorted(path.name for path in self.folder.glob("*.ipynb"))
