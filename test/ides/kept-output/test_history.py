"""Earlier versions, with Jupyter's real contents managers. The clock and the quota are fakes."""
import asyncio
import errno
import importlib
import os
import random
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

from jupyter_core.utils import ensure_async
from jupyter_server.services.contents.filemanager import AsyncFileContentsManager, FileContentsManager
from tornado.web import HTTPError

importlib.import_module("extension")
extension, retention, store = (importlib.import_module(f"atelier_history.{name}") for name in ("extension", "retention", "store"))
HOUR, DAY, MIB = 3600, 86400, 2**20


class Saving(unittest.TestCase):
    manager = AsyncFileContentsManager

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = Path(folder.name).resolve()
        self.folder = self.home / ".local/share/atelier/jupyter/history"
        self.now = 1_800_000_000
        for patch in (mock.patch.dict(os.environ, HOME=str(self.home)), mock.patch.object(extension, "time", SimpleNamespace(time=lambda: self.now))):
            patch.start()
            self.addCleanup(patch.stop)
        self.contents = self.manager(root_dir=str(self.home))
        self.contents.log = self.log = mock.Mock(spec=self.contents.log)
        self.hooks = extension.Hooks(SimpleNamespace(contents_manager=self.contents, log=self.log), store.History(4 * MIB))
        self.contents.register_pre_save_hook(self.hooks.before_save)
        self.contents.register_post_save_hook(self.hooks.after_save)
        self.contents.save = self.hooks.repeating(self.contents.save)

    def save(self, text, path="a.py"):
        async def run():
            await ensure_async(self.contents.save({"type": "file", "format": "text", "content": text}, path))

        self.now += 1
        try:
            asyncio.run(run())
        finally:
            self.settle()

    def settle(self):
        self.hooks._worker.submit(int).result()

    def versions(self, path="a.py"):
        return [file.read_text() for file in sorted((self.folder / str(self.home / path).lstrip("/")).glob("*"))]

    def with_quota(self, limit):
        """Lets the backup that begins each save fail if the home would exceed this size."""
        copy = store.shutil.copyfile

        def copy_within(source, target):
            if sum(file.stat().st_size for file in self.home.rglob("*") if file.is_file()) + os.path.getsize(source) > limit:
                raise OSError(errno.EDQUOT, "Disk quota exceeded")
            copy(source, target)

        return mock.patch("shutil.copyfile", copy_within)

    def test_a_save_keeps_what_it_replaces_privately(self):
        for text in ("one", "two", "two", "three"):
            self.save(text)
        self.assertEqual(self.versions(), ["one", "two"])
        self.assertEqual(self.folder.stat().st_mode & 0o777, 0o700)

    def test_nothing_is_kept_of_a_large_file_or_while_the_user_has_turned_it_off(self):
        self.save("x" * (2 * MIB + 1))
        self.save("one")
        self.folder.parent.mkdir(parents=True)
        self.folder.with_name("history-off").touch()
        self.save("two")
        self.assertEqual(self.versions(), [])

    def test_a_broken_history_does_not_fail_a_save(self):
        (self.home / ".local").touch()
        self.save("one")
        self.save("two")
        self.assertEqual((self.home / "a.py").read_text(), "two")
        self.log.warning.assert_called_once()

    def test_history_gives_up_its_space_for_a_save(self):
        for letter in "abcde":
            self.save(letter * (MIB // 2))
        with self.with_quota(5 * MIB // 2):
            self.save("saved")
        self.assertEqual((self.home / "a.py").read_text(), "saved")
        self.assertEqual([text[0] for text in self.versions()], ["c", "d", "e"])

    def test_a_save_that_fails_without_history_too_reports_its_own_error(self):
        self.save("one")
        self.save("two")
        with self.with_quota(0), self.assertRaisesRegex(HTTPError, "quota"):
            self.save("three")

    def test_a_full_disk_elsewhere_costs_no_version(self):
        self.save("one")
        self.save("two")
        self.assertFalse(self.hooks.make_room(OSError(errno.ENOSPC, "full"), "/proc/a.py"))
        self.assertFalse(self.hooks.make_room(OSError(errno.EACCES, "closed"), str(self.home / "a.py")))
        self.assertEqual(self.versions(), ["one"])

    def test_a_large_file_displaces_only_its_own_versions(self):
        self.save("one")
        self.save("two")
        for letter in "abcdefg":
            self.save(letter * MIB, "large.txt")
        self.assertEqual(self.versions(), ["one"])
        self.assertEqual([text[0] for text in self.versions("large.txt")], ["d", "e", "f"])

    def test_versions_follow_a_rename_and_join_those_of_the_new_name(self):
        for path in ("b.py", "a.py"):
            self.save(f"first {path}", path)
            self.save("second", path)
        asyncio.run(self.hooks.on_file_event(None, "", {"action": "rename", "source_path": "a.py", "path": "b.py"}))
        self.settle()
        self.assertEqual((self.versions(), self.versions("b.py")), ([], ["first b.py", "first a.py"]))


class SavingSynchronously(Saving):
    manager = FileContentsManager


class Bounds(unittest.TestCase):
    def test_each_replaced_save_is_found_within_the_stated_bounds(self):
        for seed in range(10):
            chance, now, saves, kept = random.Random(seed), 1_800_000_000, [], []
            for number in range(400):
                now += chance.choices([1, 120, HOUR, 3 * DAY], [60, 60, 6, 3])[0]
                saves.append(retention.Version(now, Path("a") / str(number), 1))
                kept = retention.thin_out([*kept, saves[-1]], now)
                expected = {save for save in saves[-100:] if now - save.replaced_at <= DAY}
                for length, age in ((HOUR, 2 * DAY), (DAY, 30 * DAY)):
                    pairs = zip([None, *saves], saves)
                    firsts = [save for before, save in pairs if not before or before.replaced_at // length != save.replaced_at // length]
                    expected.update(save for save in firsts if now - save.replaced_at <= age)
                self.assertLessEqual(expected, set(kept), f"seed {seed}")
                self.assertLessEqual(len(kept), 100 + 49 + 31)
                self.assertLessEqual(now - kept[0].replaced_at, 30 * DAY)
