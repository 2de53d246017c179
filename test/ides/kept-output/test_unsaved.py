"""What an unsaved version contains, and what the choices of the user do to it."""
import asyncio
import errno
import os
from unittest import mock

from tornado import web

from extension import handlers, unsaved
from page import Cell, Page
from scene import NOTEBOOK, UNCHANGED, Scene

RESULT = [("edited()", "result"), ("second()", "")]


class UnsavedScene(Scene):
    def setUp(self):
        super().setUp()
        self.saved = (self.folder / NOTEBOOK).read_bytes()

    def assert_untouched(self, *versions):
        self.assertEqual(((self.folder / NOTEBOOK).read_bytes(), self.versions()), (self.saved, list(versions)))


class Edits(UnsavedScene):
    def test_a_split_cell_stays_whole_in_the_file(self):
        self.page.cells[0:1] = [Cell("new", "fir"), Cell("a", "st()")]
        self.finish(self.page.run("a"), "result")
        self.page.close()
        self.assert_untouched([("fir", ""), ("st()", "result"), ("second()", "")])

    def test_merged_cells_stay_apart_in_the_file(self):
        self.page.cells = [Cell("new", "first()\nsecond()")]
        self.finish(self.page.run("new"), "result")
        self.page.close()
        self.assert_untouched([("first()\nsecond()", "result")])

    def test_code_that_was_run_and_undone_is_in_no_file(self):
        request = self.page.run("a", "login('s3cret')")
        self.page.edit("a", "first()")
        self.page.close()
        self.finish(request, "result")
        self.wait()
        self.assert_untouched([("first()", "result"), ("second()", "")])
        self.assertEqual([path for path in self.home.rglob("*") if path.is_file() and b"s3cret" in path.read_bytes()], [])

    def test_saved_code_that_runs_beside_an_unsaved_change_leaves_the_file_alone(self):
        self.page.edit("b", "edited()")
        self.finish(self.page.run("a"), "result")
        self.page.close()
        self.assert_untouched([("first()", "result"), ("edited()", "")])

    def test_an_edit_after_the_start_is_in_the_version_and_the_output_in_both(self):
        request = self.page.run("a")
        self.page.edit("b", "edited()")
        self.page.close()
        self.finish(request, "result")
        self.wait()
        self.assertEqual((self.shown(), self.versions()), ([("first()", "result"), ("second()", "")], [[("first()", "result"), ("edited()", "")]]))

    def test_a_run_is_kept_if_its_draft_never_arrives(self):
        with mock.patch.object(Page, "send_draft"):
            self.finish(self.page.run("a", "edited()"), "result")
            self.finish(self.page.run("new", "added()"), "more")
            self.page.close()
        self.assert_untouched([*RESULT, ("added()", "more")])

    def test_a_draft_may_arrive_before_its_run(self):
        with mock.patch.object(self.page.socket, "handle_incoming_message") as held:
            request = self.page.queue("a")
        self.assertFalse(self.page.saved.is_unknown)
        self.page.socket.handle_incoming_message(*held.call_args[0])
        self.replace(a="from_git()")
        self.finish(request, "result")
        self.page.close()
        self.assertEqual(self.versions(), [[("first()", "result"), UNCHANGED[1]]])

    def test_a_draft_that_a_newer_one_has_overtaken_is_ignored(self):
        self.page.edit("a", "newer()")
        self.page.number -= 1
        self.page.edit("a", "older()")
        self.page.close()
        self.assert_untouched([("newer()", ""), ("second()", "")])

    def test_a_page_sends_its_saved_output_if_git_has_replaced_the_file(self):
        self.finish(self.page.run("b"), "saved")
        self.page.save()
        late = Page(self.server)
        self.replace(a="from_git()")
        self.restart()
        late.server = self.server
        late.edit("a", "edited()")
        late.close()
        self.assertEqual(self.versions(), [[("edited()", ""), ("second()", "saved")]])

    def test_the_name_of_a_page_cannot_leave_the_folder_of_versions(self):
        self.assertRaises(web.HTTPError, handlers.page_name, "../a")


class WhileEditedCodeRuns(UnsavedScene):
    def setUp(self):
        super().setUp()
        self.request = self.page.run("a", "edited()")
        self.page.ask()

    def end(self):
        self.finish(self.request, "result")
        self.wait(11)

    def leave(self):
        """Closes the page, and returns the next one."""
        self.page.close()
        self.page = Page(self.server)
        self.page.ask("return")
        return self.page

    def test_the_version_is_private(self):
        self.end()
        [file] = self.keeper.files.unsaved.find(str(self.folder / NOTEBOOK)).values()
        self.assertEqual([each.stat().st_mode & 0o77 for each in (file, self.home / ".local/share/atelier/jupyter/unsaved")], [0, 0])

    def test_discard_discards(self):
        self.page.close("discard")
        self.end()
        self.assert_untouched()

    def test_a_reload_from_disk_removes_the_version_that_was_written_during_a_sleep(self):
        self.end()
        self.assert_untouched(RESULT)
        self.page.reload()
        self.wait(100)
        self.assert_untouched()
        self.assertEqual(os.listdir(self.home / ".local/share/atelier/jupyter/unsaved"), [])

    def test_a_request_that_arrives_after_the_discard_is_discarded_too(self):
        self.page.tell("discard")
        self.finish(self.page.run("b", "late()"), "late")
        self.end()
        self.assert_untouched()

    def test_a_save_removes_the_version(self):
        self.end()
        self.page.save()
        self.assertEqual((self.shown(), self.versions()), (RESULT, []))

    def test_a_save_succeeds_although_the_version_cannot_be_removed(self):
        with mock.patch.object(unsaved.UnsavedVersions, "remove", side_effect=PermissionError):
            self.page.save()
        self.log.error.assert_called_once()
        self.log.reset_mock()

    def test_a_run_that_was_saved_continues_into_the_file(self):
        self.page.save()
        self.page.close("discard")
        self.end()
        self.assertEqual((self.shown(), self.versions()), (RESULT, []))

    def test_output_follows_a_save_under_another_name(self):
        self.page.save_as("b.ipynb")
        self.page.close("discard")
        self.end()
        self.assert_untouched()
        self.assertEqual(self.shown("b.ipynb"), RESULT)

    def test_the_result_of_a_cell_that_was_deleted_while_it_ran_is_at_the_end(self):
        del self.page.cells[0]
        self.page.send_draft()
        self.end()
        self.assert_untouched([("second()", ""), ("edited()", "result")])

    def test_cleared_output_is_written_nowhere(self):
        self.finish(self.request, "secret")
        self.page.ask()
        self.page.cell("a").text = ""
        self.page.close()
        self.assert_untouched([("edited()", ""), ("second()", "")])

    def test_a_page_that_slept_through_a_restart_gets_its_result(self):
        self.end()
        self.restart()
        [run] = self.page.tell("return")["runs"]
        self.assertEqual((run["id"], run["isAway"], run["isRunning"]), (self.request, True, False))

    def test_a_page_that_saves_without_its_result_does_not_remove_the_version(self):
        self.end()
        self.restart()
        self.page.save_as(NOTEBOOK)
        self.assertEqual(self.versions(), [RESULT])

    def test_the_version_follows_a_renamed_folder(self):
        self.end()
        self.keeper.files.unsaved.rename(str(self.folder), str(self.folder / "../other"))
        self.assertEqual((self.versions(), self.versions("../other/a.ipynb")), ([], [RESULT]))

    def test_the_version_follows_a_renamed_notebook(self):
        self.end()
        asyncio.run(self.keeper.on_file_event(None, "", {"action": "rename", "source_path": NOTEBOOK, "path": "b.ipynb"}))
        self.assertEqual((self.versions(), self.versions("b.ipynb")), ([], [RESULT]))

    def test_the_version_is_found_through_a_link(self):
        self.end()
        (self.folder / "link").symlink_to(self.folder)
        self.assertEqual(self.versions("link/a.ipynb"), [RESULT])

    def test_the_version_follows_a_notebook_that_is_renamed_through_a_link(self):
        self.end()
        (self.folder / "link").symlink_to(self.folder)
        self.keeper.files.unsaved.rename(str(self.folder / "link/a.ipynb"), str(self.folder / "link/b.ipynb"))
        self.assertEqual((self.versions(), self.versions("b.ipynb")), ([], [RESULT]))

    def test_the_work_of_an_open_page_is_not_offered(self):
        self.end()
        self.page.ask()
        self.assertEqual(self.keeper.offers(NOTEBOOK, "other"), {"versions": [], "isPending": True})

    def test_a_later_session_offers_the_version_with_its_differences_after_years(self):
        self.end()
        self.restart()
        self.wait(10**8)
        [version] = Page(self.server).offers()
        self.assertEqual(version["changes"], [{"title": "Cell 1: changed", "lines": ["-first()", "+edited()"], "outputs": ["", "result"]}])

    def test_a_version_that_equals_the_file_is_not_offered(self):
        self.end()
        other = Page(self.server)
        other.cells[0] = Cell("a", "edited()", "result")
        other.save()
        self.assertEqual((other.offers(), self.versions()), ([], []))

    def test_choosing_the_saved_version_discards_the_other(self):
        self.leave().choose("saved")
        self.end()
        self.assert_untouched()

    def test_choosing_the_unsaved_version_changes_the_file_only_with_the_next_save(self):
        self.leave().choose("unsaved")
        self.end()
        self.assert_untouched(RESULT)
        self.page.save()
        self.assertEqual((self.shown(), self.versions()), (RESULT, []))

    def test_a_recovered_version_is_on_the_disk_until_it_is_saved(self) -> None:
        self.end()
        self.leave().choose("unsaved")
        # The page stays awake, so the server writes nothing more. A killed session would leave just this.
        for reason in ("routine", "routine", "save"):
            self.assert_untouched(RESULT)
            self.page.ask(reason)
            self.wait(5)
        self.assert_untouched(RESULT)

    def test_choosing_both_lets_the_cell_end_in_a_second_notebook(self):
        (self.folder / "a-unsaved.ipynb").write_text("taken")
        self.assertEqual(self.leave().choose("both"), {"path": "a-unsaved2.ipynb"})
        self.end()
        self.assert_untouched()
        self.assertEqual(self.shown("a-unsaved2.ipynb"), RESULT)

    def test_the_version_stays_if_the_second_notebook_cannot_be_written(self):
        self.end()
        page = self.leave()
        with mock.patch("os.fsync", side_effect=OSError(errno.ENOSPC, "No space left")):
            self.assertRaises(OSError, page.choose, "both")
        self.assert_untouched(RESULT)
        self.assertEqual(self.files(), [NOTEBOOK])


class NewerFiles(Scene):
    def setUp(self) -> None:
        super().setUp()
        self.request = self.page.run("a")
        self.page.edit("b", "edited()")
        self.page.close()

    def is_file_newer(self) -> bool:
        self.restart()
        [version] = Page(self.server).offers()
        return version["isFileNewer"]

    def test_kept_output_does_not_make_the_file_newer(self) -> None:
        self.finish(self.request, "result")
        self.assertFalse(self.is_file_newer())

    def test_a_pull_does_although_the_version_is_written_later(self) -> None:
        self.replace(a="from_git()")
        self.finish(self.request, "result")
        self.assertTrue(self.is_file_newer())

    def test_the_file_stays_newer_than_an_opened_version_until_that_is_saved(self) -> None:
        self.replace(a="from_git()")
        for saves in (False, True):
            page = Page(self.server)
            self.assertEqual(page.choose("unsaved")["notebook"]["metadata"], {})
            if saves:
                page.save()
            page.edit("b", f"edited({saves})")
            page.close()
            self.assertEqual(self.is_file_newer(), not saves)

    def test_times_decide_for_a_version_of_release_0_3(self) -> None:
        self.restart()
        store, place = self.keeper.files.unsaved, str(self.folder / NOTEBOOK)
        store.write(place, self.page.id, {**store.read(place, self.page.id), "metadata": {}})
        self.assertFalse(self.is_file_newer())
        os.utime(store.find(place)[self.page.id], (1, 1))
        self.assertTrue(self.is_file_newer())


class Differences(Scene):
    def titles(self, saved, other):
        found = unsaved.differences(*([cell.as_json() for cell in cells] for cells in (saved, other)))
        return [unsaved.described(**each)["title"] for each in found]

    def test_each_kind_of_change_has_its_title(self):
        saved = [Cell("a", "gone"), Cell("b", "same", "old"), Cell("c", "text"), Cell("d", "last")]
        other = [Cell("b", "same", "new"), Cell("c", "text", type="markdown"), Cell("d", "last"), Cell("e", "more")]
        self.assertEqual(self.titles(saved, other), ["Cell 1: removed", "Cell 1: other output", "Cell 2: changed from code to markdown", "Cell 4: added"])

    def test_an_empty_cell_at_the_end_is_no_difference(self):
        self.assertEqual(self.titles([Cell("a", "x")], [Cell("a", "x"), Cell("b", "")]), [])
