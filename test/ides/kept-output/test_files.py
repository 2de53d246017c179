"""When output goes into the notebook, and when into an unsaved version."""
import asyncio
import errno
import os
from unittest import mock

from extension import notebooks
from page import Page
from scene import NOTEBOOK, UNCHANGED, Scene

# The cell that runs is the same as before, so only the version of the file protects it.
FROM_GIT = {"a": "first()", "b": "from_git()"}
RESULT = [("first()", "result"), ("second()", "")]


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

    def assert_only_the_version_has_the_output(self):
        self.assertEqual(self.shown(), [("first()", ""), ("from_git()", "")])
        self.assertEqual(self.versions(), [RESULT])

    def test_a_notebook_that_git_has_changed_stays(self):
        self.replace(**FROM_GIT)
        self.end()
        self.assert_only_the_version_has_the_output()

    def test_a_notebook_that_git_changes_after_a_write_stays(self):
        self.wait()
        self.replace(**FROM_GIT)
        self.end()
        self.assert_only_the_version_has_the_output()

    def test_a_notebook_that_git_changes_during_a_write_stays(self):
        self.contents.register_pre_save_hook(lambda **_: self.replace(**FROM_GIT))
        self.end()
        self.assert_only_the_version_has_the_output()

    def test_a_page_with_an_older_version_does_not_make_the_file_its_own(self):
        self.end("earlier")
        stale = Page(self.server)
        self.replace(**FROM_GIT)
        self.request = stale.run("a")
        stale.close()
        self.end()
        self.assert_only_the_version_has_the_output()

    def test_a_version_that_a_page_has_saved_gets_the_output(self):
        Page(self.server).save(a="first()", b="edited()")
        self.end()
        self.assertEqual((self.shown(), self.versions()), ([("first()", "result"), ("edited()", "")], []))

    def test_a_cell_whose_code_was_saved_in_another_form_gets_no_output(self):
        Page(self.server).save(a="edited()", b="second()")
        self.end()
        self.assertEqual((self.shown(), self.versions()), ([("edited()", ""), ("second()", "")], [RESULT]))

    def test_a_hook_that_formats_code_does_not_change_the_file(self):
        self.contents.register_pre_save_hook(lambda model, **_: model["content"]["cells"][1].update(source="formatted()"))
        self.end()
        self.assertEqual((self.shown(), self.versions()), (UNCHANGED, [RESULT]))

    def test_a_deleted_notebook_does_not_come_back(self):
        (self.folder / NOTEBOOK).unlink()
        self.end()
        self.assertEqual((self.files(), self.versions()), ([], [RESULT]))

    def test_a_read_only_notebook_stays(self):
        # Root may write to all files.
        with mock.patch("os.access", lambda path, _mode: not path.endswith(NOTEBOOK)):
            self.end()
        self.assertEqual((self.shown(), self.versions()), (UNCHANGED, [RESULT]))

    def test_a_copy_of_release_0_2_stays(self):
        (self.folder / "a-output.ipynb").write_text("earlier")
        self.replace(**FROM_GIT)
        self.end()
        self.assertEqual((self.folder / "a-output.ipynb").read_text(), "earlier")

    def test_a_result_that_another_tab_replaces_unseen_goes_into_a_version(self):
        other = Page(self.server)
        again = other.run("a")
        other.close()
        self.end()
        self.finish(again, "again")
        self.wait()
        self.assertEqual((self.shown()[0], self.versions()), (("first()", "again"), [RESULT]))

    def test_output_follows_a_renamed_notebook(self):
        (self.folder / NOTEBOOK).rename(self.folder / "b.ipynb")
        asyncio.run(self.keeper.on_file_event(None, "", {"action": "rename", "source_path": NOTEBOOK, "path": "b.ipynb"}))
        self.end()
        self.assertEqual((self.files(), self.shown("b.ipynb")[0]), (["b.ipynb"], ("first()", "result")))

    def test_nothing_is_written_for_20_seconds_after_a_page_has_announced_a_save(self):
        Page(self.server).ask("save")
        self.end()
        self.wait(18)
        self.assertNotIn("result", self.shown()[0][1])
        self.wait(2)
        self.assertEqual(self.shown()[0][1], "result")

    def test_the_unsaved_version_gets_the_output_if_the_volume_is_full(self):
        with self.full(self.folder):
            self.end()
        self.assertEqual((os.listdir(self.folder), self.shown(), self.versions()), ([NOTEBOOK], UNCHANGED, [RESULT]))

    def test_if_nothing_can_be_written_the_session_says_so_and_retries_after_30_seconds(self):
        notebook = self.keeper.notebooks[NOTEBOOK]
        with self.full(self.home):
            self.end()
        self.log.error.assert_called_once()
        self.server.make_room.assert_called_once()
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
        self.restart()
        self.assertIsNone(self.page.ask("return")["hash"])

    def test_after_a_restart_a_page_still_learns_what_was_added_to_its_file(self):
        self.end()
        self.restart()
        news = self.page.ask("return")
        self.assertEqual([(run["id"], run["isMissed"]) for run in news["runs"]], [(self.request, True)])
        self.assertEqual(self.keeper.notebooks[NOTEBOOK].runs()[self.request].outputs.joined()[0]["text"], "result")
        self.assertFalse(self.page.has_conflict())
