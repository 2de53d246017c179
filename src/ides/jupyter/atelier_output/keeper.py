# The extension of Jupyter Server that keeps the output of cells while no page receives it.
#
# page.js marks the cells that it runs, and the server records all their output. The page also sends a draft of its cells,
# and asks every second until it has saved. If it leaves or falls silent before, the server writes. The file gets nothing
# but output, and only below the code that ran. Everything else becomes an unsaved version, which the next page offers to
# the user. Pages ask for the output that they have missed, also before they save.
#
# Only a run that succeeded replaces a saved result. The server never merges code into the file, because it cannot tell a
# split from an edit.
#
# The existing packages break other things, as tried with JupyterLab 4.7:
# - jupyter-collaboration 5.0 and jupyter-server-nbmodel 0.2 each lose the output. Together they show widgets as text, and
#   mishandle updates of displays.
# - jupyter-server-documents 0.3 does the same, and refuses input().
# - jupyter-server-documents and jupyter-collaboration drop a page's edit if the file changes on disk. They also keep SQLite
#   in the home, which may be on NFS.
from __future__ import annotations

import atexit
import os

from jupyter_server.services.contents.fileio import FileManagerMixin
from jupyter_server.services.kernels.connection.channels import ZMQChannelsWebsocketConnection
from jupyter_server.utils import url_path_join
from tornado import ioloop

from .connection import watched_connection
from .files import Files
from .handlers import HANDLERS, page_name
from .kernels import KernelWatch
from .notebooks import Notebook
from .recovery import choose, hand_over, offers
from .runs import Run


class Keeper:
    def __init__(self, server) -> None:
        self.files = Files(server.contents_manager)
        self.notebooks: dict[str, Notebook] = {}
        self._server = server
        self._watches: dict[str, KernelWatch] = {}
        # The marks of the saves that are under way, and the pages whose work was discarded.
        self._marks: dict[str, dict | None] = {}
        self._discarded: set[str] = set()
        self._is_writing = False
        self._timer = ioloop.PeriodicCallback(self._tick, 500)

    def watch(self, kernel: str) -> KernelWatch:
        if kernel not in self._watches:
            self._watches[kernel] = KernelWatch(self._server.kernel_manager.get_kernel(kernel))
        self.check(kernel)
        self._wake()
        return self._watches[kernel]

    def check(self, kernel: str) -> None:
        watch = self._watches.get(kernel)
        if watch and kernel not in self._server.kernel_manager:
            del self._watches[kernel]
            watch.close()
            for streams in watch.held.values():
                for held in streams.values():
                    held.stream.close()
        elif watch and watch.manager.has_kernel:
            watch.check()

    def notebook(self, path: str) -> Notebook:
        self._wake()
        return self.notebooks.setdefault(path, Notebook(path, self.files))

    def start_run(self, kernel: str, client: str, message: dict) -> None:
        metadata = message["metadata"]
        mark, page = metadata["atelier"], page_name(metadata["atelier"]["page"])
        # After a network outage, the WebSocket can be later than the page's last request.
        if page not in self._discarded:
            run = Run(message["header"]["msg_id"], metadata["cellId"], message["content"]["code"], mark["index"], kernel, client)
            run.is_for_file, run.after_draft = mark.get("isSaved", False), mark.get("number", 0)
            self.watch(kernel).start(run)
            notebook = self.notebook(mark["path"])
            notebook.start(notebook.tab(page, mark.get("since", 0)), run, mark["hash"])

    # Returns false if the page must send the draft again with all its output.
    def take_draft(self, path: str, page: str, since: int, draft: dict) -> bool:
        notebook = self.notebook(path)
        tab = notebook.tab(page, since)
        if page in self._discarded or draft["number"] <= tab.number:
            return True
        tab.number = draft["number"]
        notebook.note_file(tab, draft["hash"])
        return tab.take(draft, notebook.runs())

    # Answers a page. `reason` says why it asks.
    def answer(self, path: str, page: str, file_hash: str, since: int, reason: str) -> dict:
        notebook = self.notebook(path)
        tab = notebook.tab(page, since)
        if reason not in ("discard", "reload", "leave"):
            return notebook.news(tab, file_hash, since, reason)
        if reason == "reload":
            notebook.before_reload(tab)
        elif reason == "discard":
            tab.keep_only([run for run in tab.runs if run.is_in_file])
        if reason != "leave":
            self._discarded.add(page)
            self.files.unsaved.remove(notebook.place, page)
        tab.leave()
        # The page may load the file next.
        self._write(notebook, Notebook.write_if_due)
        return {}

    def offers(self, path: str, page: str) -> dict:
        return offers(self.notebook(path), self.files, page)

    def choose(self, path: str, page: str, version: str, choice: str) -> dict | None:
        notebook = self.notebook(path)
        return choose(self, notebook, notebook.tab(page, 0), version, choice)

    # Notes the marks here, because jupytext gives the hooks a new model.
    def remembering_marks(self, save):
        def save_with_mark(model: dict, path: str = ""):
            mark = self._marks[path.strip("/")] = model.get("atelier")
            if mark:
                self.notebook(path.strip("/")).before_save()
            return save(model, path)

        return save_with_mark

    def after_save(self, model: dict, **_) -> None:
        path = model["path"]
        if self._is_writing or not (mark := self._marks.pop(path, None)):
            return
        # The file is saved, so the page must not get an error.
        try:
            notebook = self.notebook(mark["path"])
            if mark["path"] == path:
                notebook.after_save(notebook.tab(page_name(mark["page"]), mark["since"]), mark)
            else:
                hand_over(notebook.release(mark["shown"]), self.notebook(path), mark)
        except Exception as error:
            self._server.log.error("Atelier cannot update the unsaved version of %s: %r", path, error)

    async def on_file_event(self, logger, schema_id: str, data: dict) -> None:
        if data["action"] == "rename":
            old, new = data["source_path"].strip("/"), data["path"].strip("/")
            for path in [each for each in self.notebooks if f"{each}/".startswith(f"{old}/")]:
                notebook = self.notebooks.pop(path)
                notebook.path = new + path[len(old) :]
                self.notebooks[notebook.path] = notebook
            self.files.unsaved.rename(self.files.os_path(old), self.files.os_path(new))

    def write_all(self) -> None:
        for watch in self._watches.values():
            watch.cut_off()
        for notebook in self.notebooks.values():
            self._write(notebook, lambda each: each.write([tab for tab in each.tabs.values() if tab.is_due()]))

    def _wake(self) -> None:
        if not self._timer.is_running():
            self._timer.start()

    def _tick(self) -> None:
        for kernel in list(self._watches):
            self.check(kernel)
        for path, notebook in list(self.notebooks.items()):
            self._write(notebook, Notebook.write_if_due)
            notebook.forget_old_tabs(self._watches)
            if not notebook.tabs:
                del self.notebooks[path]
        if not self._watches and not self.notebooks:
            self._timer.stop()

    def _write(self, notebook: Notebook, write) -> None:
        self._is_writing = True
        try:
            write(notebook)
        except Exception as error:
            self._server.log.error("Atelier cannot write the output of %s, and will retry: %r", notebook.path, error)
            if make_room := self._server.web_app.settings.get("atelier_make_room"):
                make_room(error, os.path.expanduser("~/.local"))
        finally:
            self._is_writing = False


def _load_jupyter_server_extension(server) -> None:
    # Extensions that load later, such as jupytext, replace the manager of contents.
    server.io_loop.add_callback(keep_output, server)


def keep_output(server) -> None:
    settings, contents = server.web_app.settings, server.contents_manager
    base = settings["kernel_websocket_connection_class"]
    # Real-time collaboration saves notebooks itself.
    is_shared = any(server.jpserver_extensions.get(name) for name in ("jupyter_server_ydoc", "jupyter_server_documents"))
    if is_shared or not issubclass(base, ZMQChannelsWebsocketConnection) or not isinstance(contents, FileManagerMixin):
        server.log.warning("Atelier does not keep the output of cells, because an extension manages notebooks or kernels.")
        return
    keeper = Keeper(server)
    settings["kernel_websocket_connection_class"] = watched_connection(base, keeper)
    contents.save = keeper.remembering_marks(contents.save)
    contents.register_post_save_hook(keeper.after_save)
    server.event_logger.add_listener(schema_id=contents.event_schema_id, listener=keeper.on_file_event)
    atexit.register(keeper.write_all)
    api = url_path_join(server.base_url, "api/atelier")
    server.web_app.add_handlers(".*$", [(f"{api}/{name}", handler, {"keeper": keeper}) for name, handler in HANDLERS.items()])
