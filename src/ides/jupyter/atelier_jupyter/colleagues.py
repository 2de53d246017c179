"""Serves shared-folders.js: who else has a notebook open, and which folders wait for the user's trust."""

import json
import os
import pwd
import subprocess
import time
import zlib
from contextlib import suppress
from pathlib import Path

from .shared_folders import is_shared, open_to_group

DIRECTORY = os.environ["ATELIER_DIRECTORY"]
# A marker expires after this time. A browser may let a hidden tab renew it only once a minute.
MARKER_SECONDS = 150


def others_in(notebook, is_open):
    """Renews or removes this session's marker of a notebook. Returns the names of the other accounts with a current one."""
    prefix = f".open-{zlib.crc32(os.fsencode(notebook.name))}-"
    # Git usually ignores the first place. In a group's folder, it may be closed to all but one colleague.
    places = [notebook.parent / ".ipynb_checkpoints", notebook.parent]
    now = time.time()
    for place in places:
        with suppress(OSError):
            marker = place / (prefix + os.path.basename(DIRECTORY))
            marker.unlink(missing_ok=True)
            if is_open:
                place.mkdir(exist_ok=True)
                open_to_group(places[0])
                marker.touch(exist_ok=False)
                # All markers have the time of the file server, so the clocks of the servers may differ.
                now = marker.lstat().st_mtime
                break
    names = set()
    for marker in [each for place in places for each in place.glob(f"{prefix}*")]:
        with suppress(OSError, KeyError):
            found = marker.lstat()
            if now - found.st_mtime > MARKER_SECONDS:
                marker.unlink()
            elif found.st_uid != os.getuid():
                names.add(pwd.getpwuid(found.st_uid).pw_name)
    return sorted(names)


def answer_pages(_change, server):
    from jupyter_server.base.handlers import APIHandler
    from tornado import web

    trust = ["/bin/sh", f"{DIRECTORY}/trust"]

    class Shared(APIHandler):
        _track_activity = False

        # Not POST, which would count as use of the session.
        @web.authenticated
        def get(self):
            notebook = Path(server.contents_manager._get_os_path(self.get_argument("path", strip=False))).resolve()
            others = others_in(notebook, self.get_argument("open") == "true") if is_shared(notebook) else None
            asked = subprocess.check_output([*trust, "list"]) if os.path.exists(f"{DIRECTORY}/untrusted") else b""
            self.finish(json.dumps({"others": others, "untrusted": os.fsdecode(asked).split("\n")[:-1]}))

        @web.authenticated
        def post(self):
            if subprocess.call([*trust, "add", self.get_argument("folder", strip=False)]) != 0:
                raise web.HTTPError(507, "Cannot add the folder to ~/.config/atelier/trusted-folders")

    server.web_app.add_handlers(".*$", [(server.base_url + "api/atelier/shared", Shared)])
