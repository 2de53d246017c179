# The requests of page.js and of the node. A page that only waits uses GET below /api, which does not count as use of the session.
from __future__ import annotations

import json
import re

from jupyter_server.auth.decorator import authorized
from jupyter_server.base.handlers import APIHandler
from tornado import web


# The name of a page becomes that of a folder.
def page_name(name: str) -> str:
    if not re.fullmatch("[a-z0-9]{1,40}", name):
        raise web.HTTPError(400, "page must have 1 to 40 small letters and digits")
    return name


class Handler(APIHandler):
    auth_resource = "contents"
    _track_activity = False

    def initialize(self, keeper) -> None:
        self.keeper = keeper

    @web.authenticated
    @authorized
    def get(self) -> None:
        self.finish(json.dumps(self.read()))

    @web.authenticated
    @authorized
    def post(self) -> None:
        self.finish(json.dumps(self.change(self.get_json_body())))

    def read(self, *_):
        raise web.HTTPError(405)

    change = read

    def path_and_page(self) -> tuple[str, str]:
        path = self.get_argument("path", strip=False)
        # Refuses a path outside Jupyter's top folder.
        self.keeper.files.os_path(path)
        return path, page_name(self.get_argument("page"))

    def since(self) -> int:
        since = self.get_argument("since")
        if not since.isdecimal():
            raise web.HTTPError(400, "since must be a whole number")
        return int(since)


class News(Handler):
    def read(self) -> dict:
        return self.keeper.answer(*self.path_and_page(), self.get_argument("hash"), self.since(), self.get_argument("reason"))


class Outputs(Handler):
    def read(self) -> list:
        notebook, since = self.keeper.notebooks.get(self.get_argument("path", strip=False)), self.since()
        if not (run := notebook and notebook.runs().get(self.get_argument("run"))):
            raise web.HTTPError(404, "The cell has run again, or its kernel is gone")
        return [[piece.id, piece.output if piece.version > since else None] for piece in run.outputs.pieces]


class Draft(Handler):
    def change(self, body: dict) -> dict:
        has_all = self.keeper.take_draft(*self.path_and_page(), self.since(), body["draft"])
        if body["isLeaving"]:
            self.keeper.answer(*self.path_and_page(), "", self.since(), "leave")
        return {"hasAll": has_all}


class Unsaved(Handler):
    def read(self) -> dict:
        return self.keeper.offers(*self.path_and_page())

    def change(self, body: dict) -> dict:
        if body["choice"] not in ("saved", "unsaved", "both"):
            raise web.HTTPError(400, "choice must be saved, unsaved or both")
        try:
            answer = self.keeper.choose(*self.path_and_page(), page_name(body["version"]), body["choice"])
        except OSError as error:
            raise web.HTTPError(507, f"{error.strerror}. The unsaved version is still there.") from error
        if answer is None:
            raise web.HTTPError(409, "Another tab has saved or discarded this version. Reload the page.")
        return answer


# Tells the node whether the session has output that it cannot write.
class Stuck(Handler):
    def read(self) -> bool:
        return any(notebook.is_stuck() for notebook in self.keeper.notebooks.values())


HANDLERS = {"runs": News, "outputs": Outputs, "draft": Draft, "unsaved": Unsaved, "stuck": Stuck}
