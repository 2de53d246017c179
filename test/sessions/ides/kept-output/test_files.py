"""When output goes into the notebook, and when into a copy."""
import asyncio
from unittest import mock

from extension import notebooks
from scene import COPY, NOTEBOOK, Page, Scene

# The cell that runs is the same as before, so only the version of the file protects it.
FROM_GIT = {"a": "first()", "b": "from_git()"}


class Writing(Scene):
    """Begins while the cell a runs and its tab is closed."""

    def setUp(self):
        super().setUp()
        self.request = self.page.run("a")
        self.page.close()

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
        stale = Page(self)
        self.replace(**FROM_GIT)
        self.request = stale.run("a")
        stale.close()
        self.end()
        self.assert_only_the_copy_has_the_output()

    def test_a_version_that_a_page_has_saved_gets_the_output(self):
        Page(self).save(a="first()", b="edited()")
        self.end()
        self.assertEqual(self.shown(), [("first()", "result"), ("edited()", "")])
        self.assertEqual(self.files(), [NOTEBOOK])

    def test_the_output_of_a_deleted_cell_goes_into_a_copy(self):
        Page(self).save(b="second()")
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
        self.assertEqual((self.shown()[0], self.shown(COPY)), (("first()", ""), [("first()", "result")]))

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
        self.assertEqual([self.page.confirm()["copy"] for _ in range(2)], [COPY, None])

    def test_nothing_is_written_for_20_seconds_after_a_page_has_announced_a_save(self):
        Page(self).confirm(is_saving=True)
        self.end()
        self.wait(18)
        self.assertEqual(self.shown()[0][1], "")
        self.wait(2)
        self.assertEqual(self.shown()[0][1], "result")

    def test_a_failed_write_is_retried_after_30_seconds(self):
        with mock.patch("os.fsync", side_effect=OSError("disk full")):
            self.end()
        self.log.error.assert_called_once()
        self.log.reset_mock()
        self.wait(29)
        self.assertEqual(self.shown(), [("first()", ""), ("second()", "")])
        self.wait(2)
        self.assertEqual(self.shown()[0][1], "result")

    def test_a_page_that_returns_learns_what_it_has_missed(self):
        self.end()
        news = self.page.confirm()
        self.assertEqual([(run["id"], run["isMissed"]) for run in news["runs"]], [(self.request, True)])
        self.assertEqual(news["hash"], self.keeper.files.read(NOTEBOOK)[1])

    def test_a_page_does_not_take_a_change_by_git_for_kept_output(self):
        self.end()
        self.replace(**FROM_GIT)
        self.assertIsNone(self.page.confirm()["hash"])
        self.assertEqual(notebooks.news_from_receipt(self.keeper.files, NOTEBOOK, self.page.hash), {})

    def test_a_receipt_explains_the_file_to_a_page_that_had_its_earlier_version(self):
        self.end()
        [run] = notebooks.news_from_receipt(self.keeper.files, NOTEBOOK, self.page.hash)["runs"]
        self.assertEqual((run["cell"], run["outputs"][0]["text"]), ("a", "result"))
        self.assertEqual(notebooks.news_from_receipt(self.keeper.files, NOTEBOOK, "another version"), {})
