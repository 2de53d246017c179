"""The extension of Jupyter Server. A save only reads the old content, and a thread stores it after the save."""

from __future__ import annotations

import inspect
import json
import os
import time
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, Awaitable, Callable

from jupyter_server.base.handlers import APIHandler
from jupyter_server.services.contents.fileio import FileManagerMixin, path_to_intermediate
from jupyter_server.utils import url_path_join
from tornado import web

from .store import Content, History, is_lack_of_space

MIB = 1024 * 1024
# The least that history gives up for the first and the second repetition of a save.
SHRINK_STEPS = (MIB, 2**63)


class Hooks:
    def __init__(self, server: Any, history: History) -> None:
        self._server = server
        self._history = history
        # What the saves that are under way will replace, by the path of the file.
        self._replaced: dict[str, list[Content]] = {}
        # A save that has failed may have left a part of its file, which is no version.
        self._repeating: set[str] = set()
        # One thread, so that changes happen in their order. Python waits for it at its exit.
        self._worker = ThreadPoolExecutor(1, "atelier-history")

    def before_save(self, model: dict, path: str, **_: Any) -> None:
        # Uploads arrive as Base64.
        if model.get("type") != "notebook" and model.get("format") != "text":
            return
        file = self._os_path(path)
        content = None if file in self._repeating else self._history.read_if_wanted(file)
        if content and content not in self._replaced.setdefault(file, []):
            self._replaced[file].append(content)

    def after_save(self, os_path: str, **_: Any) -> None:
        file = os.path.abspath(os_path)
        self._repeating.discard(file)
        for content in self._replaced.pop(file, []):
            self._submit(self._history.keep, file, content, time.time())

    async def on_file_event(self, logger: Any, schema_id: str, data: dict) -> None:
        if data["action"] == "rename":
            old, new = (without_links_above(self._os_path(data[key])) for key in ("source_path", "path"))
            self._submit(self._history.rename, old, new)

    def make_room(self, error: BaseException, file: str, needed: int = MIB, size: int = 0) -> bool:
        """Returns whether history has given up space for this file. It stays whole if `size` bytes would not fit anyway."""
        if not is_lack_of_space(error) or not self._history.shares_disk_with(file):
            return False
        if not self._submit(self._history.can_free, size).result():
            return False
        return bool(self._submit(self._history.shrink, needed).result())

    def repeating(self, save: Callable[[dict, str], Any]) -> Callable[..., Any]:
        """Repeats a save for which history has made room. No hook learns of a failed save. Managers may be synchronous."""

        def attempt(model: dict, path: str = "", steps: tuple[int, ...] = SHRINK_STEPS) -> Any:
            file = self._os_path(path)

            def repeat(error: Exception) -> Any:
                if steps and self.make_room(error, file, steps[0], space_for_save(model, file)):
                    self._repeating.add(file)
                    return attempt(model, path, steps[1:])
                self.after_save(file)
                raise error

            async def finish(saving: Awaitable[dict]) -> dict:
                try:
                    return await saving
                except Exception as error:
                    return await repeat(error)

            try:
                result = save(model, path)
            except Exception as error:
                return repeat(error)
            return finish(result) if inspect.isawaitable(result) else result

        return attempt

    def _os_path(self, path: str) -> str:
        return os.path.abspath(self._server.contents_manager._get_os_path(path.strip("/")))

    def _submit(self, change: Callable[..., Any], *args: Any) -> Future:
        def run() -> Any:
            try:
                return change(*args)
            except Exception as error:
                self._server.log.warning("Atelier cannot update the earlier versions of files: %r", error)
                return None

        return self._worker.submit(run)


def space_for_save(model: dict, file: str) -> int:
    """Returns the least space that a save needs. Jupyter first copies the old file, over the rest of an earlier such copy."""

    def size_of(path: str) -> int:
        return os.path.getsize(path) if os.path.isfile(path) else 0

    content = model.get("content")
    new_size = len(json.dumps(content, ensure_ascii=False, separators=(",", ":"))) if isinstance(content, dict) else 0
    if model.get("format") == "text" and isinstance(content, str):
        new_size = len(content)
    return max(size_of(file), new_size) - size_of(path_to_intermediate(file))


def without_links_above(path: str) -> str:
    return os.path.join(os.path.realpath(os.path.dirname(path)), os.path.basename(path))


class Root(APIHandler):
    """Gives page/paths.ts the path of Jupyter's top folder."""

    _track_activity = False

    @web.authenticated
    def get(self) -> None:
        self.finish(json.dumps(self.contents_manager.root_dir))


def _load_jupyter_server_extension(server: Any) -> None:
    # Extensions that load later, such as jupytext, replace the manager of contents.
    server.io_loop.add_callback(keep_history, server)


def keep_history(server: Any) -> None:
    contents = server.contents_manager
    if not isinstance(contents, FileManagerMixin):
        server.log.warning("Atelier keeps no earlier versions of files, because an extension stores the files.")
        return
    server.web_app.add_handlers(".*$", [(url_path_join(server.base_url, "api/atelier/root"), Root)])
    max_bytes = int(server.config.get("AtelierHistory", {}).get("max_mib", 0)) * MIB
    if max_bytes == 0:
        return
    hooks = Hooks(server, History(max_bytes))
    contents.register_pre_save_hook(hooks.before_save)
    contents.register_post_save_hook(hooks.after_save)
    contents.save = hooks.repeating(contents.save)
    server.event_logger.add_listener(schema_id=contents.event_schema_id, listener=hooks.on_file_event)
    # The extension that keeps output writes files too.
    server.web_app.settings["atelier_make_room"] = hooks.make_room
