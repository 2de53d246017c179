"""Which runs are kept, and when."""
from scene import NOTEBOOK, Page, Scene

UNCHANGED = [("first()", ""), ("second()", "")]


class KeptRuns(Scene):
    def test_output_after_the_tab_has_closed_is_written(self):
        run = self.page.run("b")
        self.print(run, "early ")
        self.page.confirm()
        self.page.close()
        self.finish(run, "late")
        self.wait()
        self.assertEqual(self.shown(), [("first()", ""), ("second()", "early late")])
        self.assertEqual(self.files(), [NOTEBOOK])

    def test_output_that_the_page_has_confirmed_is_not_written(self):
        self.finish(self.page.run("a"), "seen")
        self.page.confirm()
        self.page.close()
        self.wait(100)
        self.keeper.write_all()
        self.assertEqual(self.shown(), UNCHANGED)

    def test_another_page_cannot_confirm_output(self):
        self.finish(self.page.run("a"), "unseen")
        Page(self).confirm()
        self.wait(11)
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
        self.page.confirm()
        self.finish(self.page.run("b"), "two")
        self.page.close()
        self.wait()
        self.assertEqual(self.shown(), [("first()", "one"), ("second()", "two")])

    def test_confirmed_cells_of_other_pages_are_not_written(self):
        other = Page(self)
        self.finish(other.run("a"), "discarded")
        other.confirm()
        self.finish(self.page.run("b"), "two")
        self.page.close()
        self.wait()
        self.assertEqual(self.shown(), [("first()", ""), ("second()", "two")])

    def test_only_the_last_run_of_a_cell_is_written(self):
        self.finish(self.page.run("a"), "old")
        self.finish(self.page.run("a", "edited()"), "new")
        self.page.close()
        self.wait()
        self.assertEqual(self.shown()[0], ("edited()", "new"))

    def test_a_running_cell_is_written_at_once_then_every_30_seconds_and_at_its_end(self):
        run = self.page.run("a")
        self.page.close()
        for text, seconds, expected in [("1", 1, "1"), ("2", 29, "1"), ("3", 2, "123")]:
            self.print(run, text)
            self.wait(seconds)
            self.assertEqual(self.shown()[0][1], expected)
        self.finish(run, "4")
        self.wait()
        self.assertEqual(self.shown()[0][1], "1234")

    def test_a_stopping_server_writes_unconfirmed_output_at_once(self):
        self.print(self.page.run("a"), "so far")
        self.keeper.write_all()
        self.assertEqual(self.shown()[0], ("first()", "so far"))

    def test_output_does_not_come_back_after_a_restart_of_the_kernel(self):
        self.print(self.page.run("a"), "cleared")
        self.kernel.provisioner.pid = 2
        self.wait()
        self.page.close()
        self.wait(100)
        self.assertEqual(self.shown(), UNCHANGED)

    def test_if_the_kernel_dies_the_running_cell_says_so(self):
        self.print(self.page.run("a"), "so far")
        self.page.close()
        self.kernel.add_restart_callback.call_args[0][0]()
        self.kernel.provisioner.pid = 2
        self.wait()
        self.assertRegex(self.shown()[0][1], "^so far\nThe kernel died")

    def test_a_cell_ends_if_the_kernel_skips_it(self):
        run = self.page.run("a")
        self.assertEqual(self.page.confirm()["running"], [run])
        self.page.receive(run, "execute_reply", status="aborted")
        self.assertEqual(self.page.confirm()["running"], [])

    def test_a_cell_can_update_the_display_of_another(self):
        first, second = self.page.run("a"), self.page.run("b")
        self.page.close()
        for run, kind, text in [(first, "display_data", "old"), (second, "update_display_data", "new")]:
            self.publish(run, kind, data={"text/plain": text}, transient={"display_id": "d"})
        self.wait()
        self.assertEqual(self.shown(), [("first()", "new"), ("second()", "")])

    def test_the_cell_gets_the_output_of_a_widget_only_without_its_page(self):
        run = self.page.run("a")
        self.publish(run, "comm_msg", comm_id="w", data={"state": {"msg_id": run}})
        self.print(run, "in the widget")
        self.page.close()
        self.finish(run, "in the cell")
        self.wait()
        self.assertEqual(self.shown()[0][1], "in the cell")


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
        self.assertEqual([path for path in self.folder.rglob("*") if path.is_file() and b"s3cret" in path.read_bytes()], [])

    def test_a_new_page_learns_of_an_open_prompt(self):
        self.page.receive(self.page.run("a"), "input_request", prompt="Name:")
        self.page.close()
        [run] = Page(self).confirm()["runs"]
        self.assertEqual(run["prompt"]["content"], {"prompt": "Name:"})
