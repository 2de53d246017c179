"""Serves the pictures and scripts of a user's page, which runs in a sandbox. The node has checked their names (view-scope.ts)."""

from __future__ import annotations

import os
import stat
from pathlib import Path
from typing import Any, BinaryIO

PIECE_BYTES = 256 * 1024


def open_without_links(folder: Path, names: list[str]) -> BinaryIO:
    """Opens a file below a page's folder, or raises OSError.

    The page's author could link any file of its reader there. So no link may lie below the folder, and only links of the
    user or of root may lead to it.
    """
    real = Path("/")
    for name in folder.parts:
        real /= name
        stats = real.lstat()
        if stat.S_ISLNK(stats.st_mode):
            if stats.st_uid not in (0, os.getuid()):
                raise PermissionError(real)
            real = Path(os.path.realpath(real))
    path = real.joinpath(*names)
    descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
    # Checks the open file, because links can change at any time.
    if os.readlink(f"/proc/self/fd/{descriptor}") != str(path) or not stat.S_ISREG(os.fstat(descriptor).st_mode):
        os.close(descriptor)
        raise PermissionError(path)
    return os.fdopen(descriptor, "rb")


def serve_parts(_change: Any, server: Any) -> None:
    from jupyter_server.base.handlers import JupyterHandler
    from tornado import web

    class Part(JupyterHandler):
        @web.authenticated
        async def get(self, depth: str, path: str) -> None:
            # The depth also counts "files".
            names, above = path.split("/"), int(depth) - 1
            try:
                file = open_without_links(Path(self.contents_manager.root_dir, *names[:above]), names[above:])
            except OSError:
                raise web.HTTPError(404) from None
            with file:
                while piece := file.read(PIECE_BYTES):
                    self.write(piece)
                    await self.flush()

    server.web_app.add_handlers(".*$", [(server.base_url + r"\.atelier/parts/([1-9]\d*)/files/(.+)", Part)])
