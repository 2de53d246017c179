"""Which runs are kept, and when."""
from extension import runs
from page import Page
from scene import NOTEBOOK, UNCHANGED, Scene


class KeptRuns(Scene):
    def test_output_after_the_tab_has_closed_is_written(self):
        run = self.page.run("b")
        self.print(run, "early ")
        self.page.ask()
        self.page.close()
        self.finish(run, "late")
        self.wait()
        self.assertEqual(self.shown(), [("first()", ""), ("second()", "early late")])
        self.assertEqual(self.files(), [NOTEBOOK])

    def test_a_run_in_the_file_is_completed_although_its_cell_ran_again_with_unsaved_changes(self):
        first = self.page.run("a")
        self.page.edit("b", "edited()")
        second = self.page.queue("a")
        self.page.close()
        self.assertEqual(self.shown()[0], ("first()", runs.UNFINISHED))
        self.finish(first, "one")
        self.publish(second, "execute_input", execution_count=2)
        self.finish(second, "two")
        self.wait(2)
        self.assertEqual(self.shown(), [("first()", "one"), ("second()", "")])
        self.assertEqual(self.versions(), [[("first()", "two"), ("edited()", "")]])

    def test_only_the_page_saves_as_long_as_it_asks(self):
        self.finish(self.page.run("a"), "seen")
        for _ in range(5):
            self.assertTrue(self.page.ask()["isUnsaved"])
            self.wait(9)
        self.assertEqual(self.shown(), UNCHANGED)

    def test_output_that_the_page_has_seen_but_not_saved_is_written_when_it_sleeps(self):
        self.finish(self.page.run("a"), "seen")
        self.page.ask()
        self.wait(11)
        self.assertEqual(self.shown()[0], ("first()", "seen"))

    def test_output_that_was_cleared_before_a_save_does_not_come_back(self):
        self.finish(self.page.run("a"), "seen")
        self.page.ask()
        self.page.cell("a").text = ""
        self.page.save_as(NOTEBOOK)
        self.assertFalse(self.page.ask()["isUnsaved"])
        self.page.close()
        self.wait(100)
        self.keeper.write_all()
        self.assertEqual(self.shown(), UNCHANGED)

    def test_a_save_does_not_contain_what_ended_after_the_last_news(self):
        request = self.page.run("a")
        self.page.ask()
        self.finish(request, "late")
        self.page.save_as(NOTEBOOK)
        self.page.close()
        self.assertEqual(self.shown()[0], ("first()", "late"))

    def test_another_page_cannot_confirm_output(self):
        self.finish(self.page.run("a"), "unseen")
        self.wait(9)
        Page(self.server).ask()
        self.wait(2)
        self.assertEqual(self.shown()[0], ("first()", "unseen"))

    def test_a_connected_page_has_ten_seconds_to_confirm(self):
        self.finish(self.page.run("a"), "asleep")
        self.wait(9)
        self.assertEqual(self.shown(), UNCHANGED)
        self.wait(2)
        self.assertEqual(self.shown()[0], ("first()", "asleep"))

    def test_requests_of_other_clients_are_ignored(self):
        self.finish(self.page.run("a", is_marked=False), "console")
        self.page.close()
        self.wait(100)
        self.assertEqual(self.shown(), UNCHANGED)

    def test_earlier_cells_of_the_same_page_are_written_too(self):
        self.finish(self.page.run("a"), "one")
        self.page.ask()
        self.finish(self.page.run("b"), "two")
        self.page.close()
        self.wait()
        self.assertEqual(self.shown(), [("first()", "one"), ("second()", "two")])

    def test_cells_of_a_page_that_is_still_open_are_not_written(self):
        other = Page(self.server)
        self.finish(other.run("a"), "undecided")
        other.ask()
        self.finish(self.page.run("b"), "two")
        self.page.close()
        self.wait()
        self.assertEqual(self.shown(), [("first()", ""), ("second()", "two")])

    def test_only_the_last_run_of_a_cell_is_written(self):
        self.finish(self.page.run("a"), "old")
        self.finish(self.page.run("a"), "new")
        self.page.close()
        self.wait()
        self.assertEqual(self.shown()[0], ("first()", "new"))

    def test_a_running_cell_is_written_at_once_then_every_30_seconds_and_at_its_end(self):
        run = self.page.run("a")
        self.print(run, "1")
        self.page.close()
        for text, seconds, expected in [("2", 29, "1"), ("3", 2, "123")]:
            self.print(run, text)
            self.wait(seconds)
            self.assertEqual(self.shown()[0][1], expected + runs.UNFINISHED)
        self.finish(run, "4")
        self.wait()
        self.assertEqual(self.shown()[0][1], "1234")

    def test_a_stopping_server_writes_at_once_and_marks_the_cell_that_it_cuts_off(self):
        self.print(self.page.run("a"), "so far")
        self.keeper.write_all()
        self.assertRegex(self.shown()[0][1], "^so far\nThe kernel or its session was stopped")

    def test_a_cell_that_ends_by_the_interrupt_of_a_stop_is_marked(self):
        request = self.page.run("a")
        self.kernel.shutting_down = True
        self.finish(request, "so far")
        self.keeper.write_all()
        self.assertRegex(self.shown()[0][1], "^so far\nThe kernel or its session was stopped")

    def test_output_does_not_come_back_after_a_restart_of_the_kernel_that_clears_it(self):
        self.print(self.page.run("a"), "cleared")
        self.kernel.provisioner.pid = 2
        self.wait()
        self.page.shown["a"].has_ended = True
        self.page.close()
        self.wait(100)
        self.assertEqual((self.shown(), self.versions()), (UNCHANGED, []))

    def test_a_cell_that_starts_while_its_page_saves_counts_as_saved(self):
        before = self.page.saved.hash
        self.page.save(a="edited()")
        after, self.page.saved.hash = self.page.saved.hash, before
        request = self.page.run("a")
        self.page.saved.hash = after
        self.page.close()
        self.finish(request, "result")
        self.wait()
        self.assertEqual(self.shown(), [("edited()", "result")])

    def test_if_the_kernel_dies_the_running_cell_says_so(self):
        self.print(self.page.run("a"), "so far")
        self.page.close()
        self.kernel.add_restart_callback.call_args[0][0]()
        self.kernel.provisioner.pid = 2
        self.wait()
        self.assertRegex(self.shown()[0][1], "^so far\nThe kernel died")

    def test_a_cell_ends_if_the_kernel_skips_it(self):
        run = self.page.run("a")
        self.assertEqual(self.page.ask()["running"], [run])
        self.page.receive(run, "execute_reply", status="aborted")
        self.assertEqual(self.page.ask()["running"], [])

    def test_a_cell_can_update_the_display_of_another(self):
        first, second = self.page.run("a"), self.page.run("b")
        for run, kind, text in [(first, "display_data", "old"), (second, "update_display_data", "new")]:
            self.publish(run, kind, data={"text/plain": text}, transient={"display_id": "d"})
            self.publish(run, "status", execution_state="idle")
        self.page.close()
        self.assertEqual(self.shown(), [("first()", "new"), ("second()", "")])

    def test_the_cell_gets_the_output_of_a_widget_only_without_its_page(self):
        run = self.page.run("a")
        self.publish(run, "comm_msg", comm_id="w", data={"state": {"msg_id": run}})
        self.print(run, "in the widget")
        self.page.close()
        self.finish(run, "in the cell")
        self.wait()
        self.assertEqual(self.shown()[0][1], "in the cell")


class SavedResults(Scene):
    """Begins with a saved result in both cells."""

    SAVED = (("first()", "one"), ("second()", "a week of training"))

    def setUp(self):
        super().setUp()
        for cell, (_, text) in zip("ab", self.SAVED):
            self.finish(self.page.run(cell), text)
        self.page.save()

    def test_a_cell_that_is_skipped_after_an_error_keeps_its_result(self):
        first, second = self.page.run("a"), self.page.queue("b")
        self.finish(first, "error")
        self.server.skip(second)
        self.page.ask()
        self.page.close()
        self.assertEqual((self.shown(), self.versions()), ([("first()", "error"), self.SAVED[1]], []))

    def test_a_skipped_cell_keeps_its_result_in_the_unsaved_version_too(self):
        first, second = self.page.run("a", "edited()"), self.page.queue("b")
        self.finish(first, "error")
        self.server.skip(second)
        self.page.ask()
        self.page.close()
        self.assertEqual(self.versions(), [[("edited()", "error"), self.SAVED[1]]])

    def test_a_skipped_cell_keeps_a_result_that_was_not_saved_yet(self):
        self.finish(self.page.run("b"), "newer")
        self.page.ask()
        self.server.skip(self.page.queue("b"))
        self.page.close()
        self.assertEqual(self.shown()[1], ("second()", "newer"))

    def test_a_cell_that_never_began_keeps_its_result_when_the_session_stops(self):
        self.page.queue("b")
        self.keeper.write_all()
        self.assertEqual((self.shown(), self.versions()), (list(self.SAVED), []))

    def test_a_cell_that_is_cut_off_goes_into_the_unsaved_version(self):
        self.print(self.page.run("b"), "so far")
        self.keeper.write_all()
        self.assertEqual((self.shown(), self.versions()), (list(self.SAVED), [[self.SAVED[0], ("second()", "so far" + runs.STOPPED)]]))

    def test_an_interrupted_cell_leaves_the_result(self):
        request = self.page.run("b")
        self.publish(request, "error", ename="KeyboardInterrupt", evalue="", traceback=[])
        self.publish(request, "status", execution_state="idle")
        self.page.close()
        self.assertEqual(self.shown(), list(self.SAVED))

    def test_a_failed_run_goes_into_the_unsaved_version(self) -> None:
        self.server.fail(self.page.run("b"))
        self.page.close()
        self.assertEqual((self.shown(), self.versions()), (list(self.SAVED), [[self.SAVED[0], ("second()", "NameError")]]))

    def test_the_next_page_does_not_save_a_failed_run_unasked(self) -> None:
        request = self.page.run("b")
        self.page.close()
        self.server.fail(request)
        self.wait()
        later = Page(self.server)
        later.save()
        self.assertEqual((self.shown(), len(later.offers())), (list(self.SAVED), 1))

    def test_a_run_has_failed_if_only_its_reply_says_so(self) -> None:
        for cell, status in [("a", "ok"), ("b", "error")]:
            request = self.page.run(cell)
            self.page.receive(request, "execute_reply", status=status)
            self.finish(request, status)
        self.page.close()
        self.assertEqual(self.shown(), [("first()", "ok"), self.SAVED[1]])

    def test_a_running_cell_replaces_the_result_at_its_end_and_needs_no_decision(self):
        request = self.page.run("b")
        self.page.close()
        self.assertEqual((self.shown(), Page(self.server).offers()), (list(self.SAVED), []))
        self.finish(request, "new")
        self.wait()
        self.assertEqual((self.shown()[1], self.versions()), (("second()", "new"), []))


class FailedRuns(Scene):
    def fail_without_a_tab(self, text: str, error: str) -> str:
        """Returns the output that the file has afterwards."""
        page = Page(self.server)
        request = page.run("a")
        if text:
            self.print(request, text)
        page.close()
        self.server.fail(request, error)
        self.wait()
        return self.shown()[0][1]

    def test_an_error_replaces_a_bare_error(self) -> None:
        self.assertEqual([self.fail_without_a_tab("", name) for name in ("NameError", "KeyError")], ["NameError", "KeyError"])

    def test_the_output_of_an_interrupted_night_is_a_result(self) -> None:
        self.fail_without_a_tab("epoch 90 ", "KeyboardInterrupt")
        self.assertEqual(self.fail_without_a_tab("", "NameError"), "epoch 90 KeyboardInterrupt")


class ReloadFromDisk(Scene):
    def reload_and_finish(self, request: str) -> dict:
        news = self.page.reload()
        self.finish(request, "result")
        self.wait()
        self.page.ask()
        return news

    def test_a_running_cell_ends_in_the_file_and_in_the_page_and_other_work_is_dropped(self) -> None:
        self.finish(self.page.run("a"), "dropped")
        request = self.page.run("b")
        self.page.edit("a", "dropped()")
        self.assertIsNone(self.reload_and_finish(request)["notice"])
        self.assertEqual((self.shown(), self.versions()), ([UNCHANGED[0], ("second()", "result")], []))
        self.assertEqual(self.page.cell("b").text, "result")

    def test_the_result_goes_into_a_version_if_git_has_changed_the_file(self) -> None:
        request = self.page.run("b")
        self.replace(a="from_git()")
        self.assertIn("unsaved version", self.reload_and_finish(request)["notice"])
        self.assertEqual((self.shown(), self.versions()), ([("from_git()", "")], [[UNCHANGED[0], ("second()", "result")]]))

    def test_a_result_stays_with_the_edits_that_it_came_from(self) -> None:
        self.page.edit("a", "edited()")
        self.reload_and_finish(self.page.run("b"))
        self.assertEqual((self.shown(), self.versions()), (UNCHANGED, [[("edited()", ""), ("second()", "result")]]))


class Prompts(Scene):
    def answer(self, value, **prompt):
        run = self.page.run("a")
        self.page.receive(run, "input_request", **prompt)
        self.page.send("input_reply", {"value": value})
        self.page.close()
        self.finish(run, "done")
        self.wait()

    def test_an_answer_is_written_after_its_prompt(self):
        self.answer("Ada", prompt="Name:", password=False)
        self.assertEqual(self.shown()[0][1], "Name: Ada\ndone")

    def test_a_password_is_written_to_no_file(self):
        self.answer("s3cret", prompt="Password:", password=True)
        self.assertEqual(self.shown()[0][1], "Password: ········\ndone")
        self.assertEqual([path for path in self.home.rglob("*") if path.is_file() and b"s3cret" in path.read_bytes()], [])

    def test_a_new_page_learns_of_an_open_prompt(self):
        self.page.receive(self.page.run("a"), "input_request", prompt="Name:")
        self.page.close()
        [run] = Page(self.server).ask()["runs"]
        self.assertEqual(run["prompt"]["content"], {"prompt": "Name:"})
