# The extension of Jupyter Server that keeps the output of cells while no page receives it.
#
# page.js marks the cells that it runs, and the server records all their output. The page asks every second until it has
# saved them. If it leaves or falls silent before, the server writes them: into the file if that is still the version that
# a page loaded or saved, and else into a copy. Runs that the user discards go only into the copy, and their code is taken
# out of the file again. Pages ask for what they have missed, also before they save.
from __future__ import annotations

import atexit
import json

from jupyter_server.auth.decorator import authorized
from jupyter_server.base.handlers import APIHandler
from jupyter_server.services.contents.fileio import FileManagerMixin
from jupyter_server.services.kernels.connection.channels import ZMQChannelsWebsocketConnection
from jupyter_server.utils import url_path_join
from tornado import ioloop, web

from .connection import watched_connection
from .files import Files
from .kernels import KernelWatch
from .notebooks import Notebook, news_from_receipt
from .runs import Run


class Keeper:
    def __init__(self, server) -> None:
        self.files = Files(server.contents_manager)
        self.notebooks: dict[str, Notebook] = {}
        self._server = server
        self._watches: dict[str, KernelWatch] = {}
        # The notebooks that pages are saving, and the pages whose work was discarded.
        self._saves: dict[str, dict] = {}
        self._marks: dict[str, dict | None] = {}
        self._discarded: set[str] = set()
        self._is_writing = False
        self._timer = ioloop.PeriodicCallback(self._tick, 500)

    def watch(self, kernel: str) -> KernelWatch:
        if kernel not in self._watches:
            self._watches[kernel] = KernelWatch(self._server.kernel_manager.get_kernel(kernel))
        self.check(kernel)
        if not self._timer.is_running():
            self._timer.start()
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

    def start_run(self, kernel: str, client: str, message: dict) -> None:
        metadata, watch = message["metadata"], self.watch(kernel)
        mark = metadata["atelier"]
        run = Run(
            id=message["header"]["msg_id"],
            cell=metadata["cellId"],
            code=message["content"]["code"],
            kernel=kernel,
            kernel_name=watch.manager.kernel_name,
            client=client,
            page=mark["page"],
            index=mark["index"],
            source=mark["source"],
        )
        notebook = self._notebook(mark["path"])
        notebook.start(run, mark["hash"])
        watch.start(run)
        # After a network outage, the WebSocket can be later than the page's last request.
        if run.page in self._discarded:
            notebook.discard(run.page, 0)

    def _notebook(self, path: str) -> Notebook:
        return self.notebooks.setdefault(path, Notebook(path, self.files))

    # Answers a page. `reason` says why it asks, and `withdrawn` has its runs whose cells are deleted or cleared.
    def answer(self, path: str, page: str, file_hash: str, since: int, reason: str, withdrawn: list[str]) -> dict:
        notebook = self.notebooks.get(path) or Notebook(path, self.files)
        notebook.withdraw(withdrawn, since)
        if reason == "discard":
            self._discarded.add(page)
            notebook.discard(page, since)
        elif reason == "leave":
            notebook.leave(page)
        if reason in ("discard", "leave"):
            # The page may load the file next.
            self._write(notebook, Notebook.write_if_due)
            return {}
        news = notebook.news(page, file_hash, since, reason == "save")
        if news["hash"] is None and reason != "routine":
            earlier = news_from_receipt(self.files, path, file_hash)
            news["hash"] = earlier.get("hash")
            listed = {run["id"] for run in earlier.get("runs", [])}
            news["runs"] = earlier.get("runs", []) + [run for run in news["runs"] if run["id"] not in listed]
        return news

    # jupytext gives the hooks a new model, without the mark of the page.
    def remembering_marks(self, save):
        def save_with_mark(model: dict, path: str = ""):
            self._marks[path.strip("/")] = model.get("atelier")
            return save(model, path)

        return save_with_mark

    def before_save(self, model: dict, path: str, **_) -> None:
        if self._is_writing:
            return
        mark = self._marks.pop(path, None)
        if mark and model["type"] == "notebook":
            model["atelier"] = mark
        self._saves.pop(path, None)
        if path in self.notebooks:
            self.notebooks[path].before_save()
        if "atelier" in model and model["atelier"]["path"] in self.notebooks:
            self._saves[path] = model

    def after_save(self, model: dict, **_) -> None:
        if self._is_writing:
            return
        path = model["path"]
        saved = self._saves.pop(path, None)
        if saved:
            mark = saved["atelier"]
            if mark["path"] != path:
                self._notebook(mark["path"]).hand_over(self._notebook(path), mark["page"], mark["shown"])
            self._notebook(path).after_save(saved["content"]["cells"], mark["shown"], mark["since"])
        elif path in self.notebooks:
            self.notebooks[path].after_save([], {}, 0)

    async def on_file_event(self, logger, schema_id: str, data: dict) -> None:
        if data["action"] == "rename":
            old, new = data["source_path"].strip("/"), data["path"].strip("/")
            for path in [each for each in self.notebooks if f"{each}/".startswith(f"{old}/")]:
                notebook = self.notebooks.pop(path)
                notebook.path = new + path[len(old) :]
                self.notebooks[notebook.path] = notebook

    def write_all(self) -> None:
        for watch in self._watches.values():
            watch.cut_off()
        for notebook in self.notebooks.values():
            if notebook.unkept_runs() or notebook.must_undo():
                self._write(notebook, lambda each: each.write(each.unkept_runs()))

    def _tick(self) -> None:
        for kernel in list(self._watches):
            self.check(kernel)
        for path, notebook in list(self.notebooks.items()):
            self._write(notebook, Notebook.write_if_due)
            if not notebook.is_needed(self._watches):
                del self.notebooks[path]
        if not self._watches and not self.notebooks:
            self._timer.stop()

    def _write(self, notebook: Notebook, write) -> None:
        self._is_writing = True
        try:
            write(notebook)
        except Exception as error:
            self._server.log.error("Atelier cannot write the output of %s, and will retry: %r", notebook.path, error)
        finally:
            self._is_writing = False


# Pages only use GET below /api, which does not count as use of the session.
class NewsHandler(APIHandler):
    auth_resource = "contents"
    _track_activity = False

    def initialize(self, keeper: Keeper) -> None:
        self.keeper = keeper

    @web.authenticated
    @authorized
    def get(self) -> None:
        path, withdrawn = self.get_argument("path", strip=False), self.get_argument("withdrawn", "").split()
        page, file_hash, reason = (self.get_argument(name) for name in ("page", "hash", "reason"))
        news = self.keeper.answer(path, page, file_hash, self.since(), reason, withdrawn)
        self.finish(json.dumps(news))

    def since(self) -> int:
        since = self.get_argument("since")
        if not since.isdecimal():
            raise web.HTTPError(400, "since must be a whole number")
        return int(since)


class OutputsHandler(NewsHandler):
    @web.authenticated
    @authorized
    def get(self) -> None:
        notebook = self.keeper.notebooks.get(self.get_argument("path", strip=False))
        run = notebook and notebook.runs.get(self.get_argument("cell"))
        if not run or run.id != self.get_argument("run"):
            raise web.HTTPError(404, "The cell has run again, or its kernel is gone")
        since = self.since()
        pieces = [[piece.id, piece.output if piece.version > since else None] for piece in run.outputs.pieces]
        self.finish(json.dumps(pieces))


# Tells the node whether the session has output that it cannot write.
class StuckHandler(NewsHandler):
    @web.authenticated
    @authorized
    def get(self) -> None:
        self.finish(json.dumps(any(notebook.is_stuck() for notebook in self.keeper.notebooks.values())))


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
    if hasattr(contents, "paired_notebooks"):
        contents.save = keeper.remembering_marks(contents.save)
    contents.register_pre_save_hook(keeper.before_save)
    contents.register_post_save_hook(keeper.after_save)
    server.event_logger.add_listener(schema_id=contents.event_schema_id, listener=keeper.on_file_event)
    atexit.register(keeper.write_all)
    api = url_path_join(server.base_url, "api/atelier")
    handlers = {"runs": NewsHandler, "outputs": OutputsHandler, "stuck": StuckHandler}
    server.web_app.add_handlers(".*$", [(f"{api}/{name}", handler, {"keeper": keeper}) for name, handler in handlers.items()])
