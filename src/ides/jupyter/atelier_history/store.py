"""Stores earlier versions. Those of /a/b.ipynb are the files <folder>/a/b.ipynb/<ms when it was replaced>.ipynb.

Their modification time is that of their save. RStudio's front (src/ides/versions/) and src/files/versions/ use the same folder.
"""

from __future__ import annotations

import errno
import os
import re
import shutil
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from .retention import DAY, Version, fit, thin_out, total_size

VERSION_NAME = re.compile(r"(\d{13})(\.\w{1,10})?", re.ASCII)
PARTIAL = ".partial-"
# History takes at most this share of the space that would be free without it.
FREE_SHARE = 4
# What the last block of a version and its folder may take in addition to its bytes.
FILE_OVERHEAD = 8192


class Content(NamedTuple):
    data: bytes
    modified_ns: int


def is_lack_of_space(error: BaseException | None) -> bool:
    """Also checks the causes of an error. SQLite, in which Jupyter signs notebooks, reports a used-up quota as an I/O error."""
    while error is not None:
        if isinstance(error, OSError) and error.errno in (errno.ENOSPC, errno.EDQUOT):
            return True
        if type(error).__module__ == "sqlite3" and "disk" in str(error):
            return True
        error = error.__cause__ or error.__context__
    return False


class History:
    def __init__(self, max_bytes: int) -> None:
        self._max_bytes = max_bytes
        self._folder = Path.home() / ".local/share/atelier/jupyter/history"

    def read_if_wanted(self, path: str) -> Content | None:
        """Returns the content of a file, unless it is empty or too large, or the user has turned history off."""
        if self._folder.with_name("history-off").exists() or not os.path.isfile(path):
            return None
        with open(path, "rb") as file:
            stats = os.fstat(file.fileno())
            return Content(file.read(), stats.st_mtime_ns) if 0 < stats.st_size <= self._max_bytes // 2 else None

    def keep(self, path: str, content: Content, replaced_at: float) -> None:
        """Adds a version of a file, unless the file still has this content. On a full disk, history shrinks instead of growing."""
        with suppress(OSError):
            if os.path.getsize(path) == len(content.data) and Path(path).read_bytes() == content.data:
                return
        versions = self._list()
        new = Version(replaced_at, self._free_name(path, replaced_at), len(content.data))
        room = (shutil.disk_usage(Path.home()).free + total_size(versions)) // FREE_SHARE
        if new.size > room:
            return
        kept = fit(thin_out([*versions, new], replaced_at), min(self._max_bytes, room))
        self._remove(set(versions) - set(kept))
        try:
            if new in kept:
                self._write(new.file, content)
        except OSError as error:
            if not is_lack_of_space(error):
                raise
            self.shrink(new.size)

    def shrink(self, needed: int) -> bool:
        """Removes half of all versions by size, and at least `needed` bytes. Returns false if there were none."""
        versions = self._list()
        total = total_size(versions)
        self._remove(set(versions) - set(fit(versions, min(total // 2, total - needed))))
        return bool(versions)

    def can_free(self, needed: int) -> bool:
        """Returns whether this many bytes would fit without any version. Only an attempt shows what a quota has left."""
        rest = needed - sum(version.size + FILE_OVERHEAD for version in self._list())
        if rest <= 0:
            return True
        try:
            with tempfile.TemporaryFile(prefix=PARTIAL, dir=self._folder) as file:
                os.posix_fallocate(file.fileno(), 0, rest)
        except OSError as error:
            return not is_lack_of_space(error)
        return True

    def shares_disk_with(self, path: str) -> bool:
        with suppress(OSError):
            return os.stat(os.path.dirname(os.path.realpath(path))).st_dev == self._folder.stat().st_dev
        return False

    def rename(self, old: str, new: str) -> None:
        """Follows a file or folder to its new path, which may have versions of its own. The paths have no links above them."""
        source, target = self._folder / old.lstrip("/"), self._folder / new.lstrip("/")
        for version in self._list(source):
            moved = target / version.file.relative_to(source)
            moved.parent.mkdir(parents=True, exist_ok=True)
            version.file.rename(moved)
            self._remove_empty(version.file.parent)

    def _free_name(self, path: str, replaced_at: float) -> Path:
        folder = self._folder / os.path.realpath(path).lstrip("/")
        suffix = Path(path).suffix if VERSION_NAME.fullmatch("0" * 13 + Path(path).suffix) else ""
        stamp = int(replaced_at * 1000)
        while (folder / f"{stamp}{suffix}").exists():
            stamp += 1
        return folder / f"{stamp}{suffix}"

    def _list(self, top: Path | None = None) -> list[Version]:
        """Also removes what a killed session has written only in part. Other sessions may change the folder meanwhile."""
        versions = []
        for folder, _, names in os.walk(top or self._folder):
            for name in names:
                file = Path(folder, name)
                with suppress(FileNotFoundError):
                    if match := VERSION_NAME.fullmatch(name):
                        versions.append(Version(int(match[1]) / 1000, file, file.stat().st_size))
                    elif name.startswith(PARTIAL) and file.stat().st_ctime < time.time() - DAY:
                        file.unlink()
        return versions

    def _write(self, file: Path, content: Content) -> None:
        self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        partial = self._folder / f"{PARTIAL}{os.urandom(8).hex()}"
        try:
            with open(os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as target:
                target.write(content.data)
                target.flush()
                os.fsync(target.fileno())
            os.utime(partial, ns=(content.modified_ns, content.modified_ns))
            file.parent.mkdir(parents=True, exist_ok=True)
            partial.rename(file)
        finally:
            partial.unlink(missing_ok=True)

    def _remove(self, versions: set[Version]) -> None:
        for version in versions:
            version.file.unlink(missing_ok=True)
            self._remove_empty(version.file.parent)

    def _remove_empty(self, folder: Path) -> None:
        with suppress(OSError):
            while folder != self._folder:
                folder.rmdir()
                folder = folder.parent
