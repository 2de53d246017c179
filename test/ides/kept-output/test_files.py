"""When output goes into the notebook, and when into a copy."""
import asyncio
import errno
import os
from unittest import mock

from extension import notebooks
from page import Page
from scene import COPY, NOTEBOOK, UNCHANGED, Scene

# The cell that runs is the same as before, so only the version of the file protects it.
FROM_GIT = {"a": "first()", "b": "from_git()"}


class Writing(Scene):
    """Begins while the cell a runs and its tab is closed."""

    def setUp(self):
        super().setUp()
        self.request = self.page.run("a")
        # The first write waits for the timer.
        with mock.patch.object(notebooks.Notebook, "write_if_due"):
            self.page.close()

    def full(self, folder):
        """Lets writes below this folder fail."""

        def fsync(file):
            if os.readlink(f"/proc/self/fd/{file}").startswith(str(folder.resolve())):
                raise OSError(errno.ENOSPC, "No space left")

        return mock.patch("os.fsync", fsync)

    def end(self, text="result"):
        self.finish(self.request, text)
        self.wait()

    def assert_only_the_copy_has_the_output(self):
        self.assertEqual(self.shown(), [("first()", ""), ("from_git()", "")])
        self.assertEqual(self.shown(COPY), [("first()", "result")])

    def test_a_notebook_that_git_has_changed_stays(self):
        self.replace(**FROM_GIT)
        self.end()
        self.assert_only_the_copy_has_the_output()

    def test_a_notebook_that_git_changes_after_a_write_stays(self):
        self.wait()
        self.replace(**FROM_GIT)
        self.end()
        self.assert_only_the_copy_has_the_output()

    def test_a_notebook_that_git_changes_during_a_write_stays(self):
        self.contents.register_pre_save_hook(lambda **_: self.replace(**FROM_GIT))
        self.end()
        self.assert_only_the_copy_has_the_output()

    def test_a_page_with_an_older_version_does_not_make_the_file_its_own(self):
        self.end("earlier")
        stale = Page(self.server)
        self.replace(**FROM_GIT)
        self.request = stale.run("a")
        stale.close()
        self.end()
        self.assert_only_the_copy_has_the_output()

    def test_a_version_that_a_page_has_saved_gets_the_output(self):
        Page(self.server).save(a="first()", b="edited()")
        self.end()
        self.assertEqual(self.shown(), [("first()", "result"), ("edited()", "")])
        self.assertEqual(self.files(), [NOTEBOOK])

    def test_the_output_of_a_deleted_cell_goes_into_a_copy(self):
        self.page.save(b="second()")
        self.end()
        self.assertEqual((self.shown(), self.shown(COPY)), ([("second()", "")], [("first()", "result")]))

    def test_a_deleted_notebook_does_not_come_back(self):
        (self.folder / NOTEBOOK).unlink()
        self.end()
        self.assertEqual(self.files(), [COPY])

    def test_a_read_only_notebook_stays(self):
        # Root may write to all files.
        with mock.patch("os.access", lambda path, _mode: not path.endswith(NOTEBOOK)):
            self.end()
        self.assertEqual((self.shown(), self.shown(COPY)), (UNCHANGED, [("first()", "result")]))
        self.assertEqual(self.page.ask()["notice"], f"The output is in {COPY}, because the notebook is read-only.")

    def test_output_follows_a_renamed_notebook(self):
        (self.folder / NOTEBOOK).rename(self.folder / "b.ipynb")
        asyncio.run(self.keeper.on_file_event(None, "", {"action": "rename", "source_path": NOTEBOOK, "path": "b.ipynb"}))
        self.end()
        self.assertEqual((self.files(), self.shown("b.ipynb")[0]), (["b.ipynb"], ("first()", "result")))

    def test_later_output_goes_into_the_same_copy(self):
        self.replace(**FROM_GIT)
        self.wait()
        self.end()
        self.assertEqual(self.files(), [COPY, NOTEBOOK])
        self.assert_only_the_copy_has_the_output()

    def test_a_copy_that_the_user_has_changed_stays(self):
        self.replace(**FROM_GIT)
        self.wait()
        (self.folder / COPY).write_text("mine")
        self.end()
        self.assertEqual((self.folder / COPY).read_text(), "mine")
        self.assertEqual(self.shown("a-output2.ipynb"), [("first()", "result")])

    def test_pages_learn_of_a_copy_once(self):
        self.replace(**FROM_GIT)
        self.end()
        self.assertEqual([self.page.ask()["notice"] for _ in range(2)], [f"The output is in {COPY}, because the notebook changed while cells ran.", None])

    def test_nothing_is_written_for_20_seconds_after_a_page_has_announced_a_save(self):
        Page(self.server).ask("save")
        self.end()
        self.wait(18)
        self.assertNotIn("result", self.shown()[0][1])
        self.wait(2)
        self.assertEqual(self.shown()[0][1], "result")

    def test_the_home_gets_the_copy_if_the_volume_is_full(self):
        with self.full(self.folder):
            self.end()
        self.assertEqual((os.listdir(self.folder), self.shown()), ([NOTEBOOK], UNCHANGED))
        self.assertEqual(self.shown(self.home / COPY), [("first()", "result")])
        self.assertEqual(self.page.ask()["notice"], f"The output is in {self.home / COPY}, because the notebook cannot be written (No space left).")

    def test_a_copy_moves_to_the_home_if_its_volume_fills_up(self):
        self.replace(**FROM_GIT)
        self.wait()
        with self.full(self.folder):
            self.end()
        self.assertEqual(self.shown(self.home / COPY), [("first()", "result")])

    def test_if_nothing_can_be_written_the_session_says_so_and_retries_after_30_seconds(self):
        notebook = self.keeper.notebooks[NOTEBOOK]
        with self.full(self.home):
            self.end()
        self.log.error.assert_called_once()
        self.log.reset_mock()
        self.assertIn("cannot be saved (No space left)", self.page.ask()["notice"])
        self.wait(29)
        self.assertEqual((self.shown(), notebook.is_stuck()), (UNCHANGED, True))
        self.wait(2)
        self.assertEqual((self.shown()[0][1], notebook.is_stuck()), ("result", False))

    def test_a_page_that_returns_learns_what_it_has_missed(self):
        self.end()
        news = self.page.ask()
        self.assertEqual([(run["id"], run["isMissed"]) for run in news["runs"]], [(self.request, True)])
        self.assertEqual(news["hash"], self.keeper.files.read(NOTEBOOK)[1])

    def test_a_page_does_not_take_a_change_by_git_for_kept_output(self):
        self.end()
        self.replace(**FROM_GIT)
        self.assertIsNone(self.page.ask()["hash"])
        self.assertEqual(notebooks.news_from_receipt(self.keeper.files, NOTEBOOK, self.page.hash), {})

    def test_a_receipt_explains_the_file_to_a_page_that_had_its_earlier_version(self):
        self.end()
        [run] = notebooks.news_from_receipt(self.keeper.files, NOTEBOOK, self.page.hash)["runs"]
        self.assertEqual((run["cell"], run["outputs"][0]["text"]), ("a", "result"))
        self.assertEqual(notebooks.news_from_receipt(self.keeper.files, NOTEBOOK, "another version"), {})
