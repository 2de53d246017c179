"""What happens to runs that the user discards, reloads, clears or saves under another name."""
from page import Page
from scene import COPY, NOTEBOOK, UNCHANGED, Scene

RESULT = [("edited()", "result")]


class WhileEditedCodeRuns(Scene):
    def setUp(self):
        super().setUp()
        self.saved = (self.folder / NOTEBOOK).read_bytes()
        self.request = self.page.run("a", "edited()")
        self.page.ask()

    def end(self):
        self.finish(self.request, "result")
        self.wait(11)

    def assert_untouched(self):
        self.assertEqual((self.folder / NOTEBOOK).read_bytes(), self.saved)

    def test_after_a_discard_only_the_copy_gets_the_result(self):
        self.page.close("discard")
        self.end()
        self.assert_untouched()
        self.assertEqual(self.shown(COPY), RESULT)

    def test_after_a_reload_the_page_learns_of_the_copy_and_can_run_the_cell_again(self):
        news = self.page.reload()
        self.assertEqual(news["runs"], [])
        self.assertRegex(news["notice"], f"in {COPY}, because its cells were discarded")
        self.finish(self.page.run("a"), "again")
        self.end()
        self.assertEqual((self.shown()[0], self.shown(COPY)), (("first()", "again"), RESULT))

    def test_code_that_was_written_during_a_sleep_is_taken_out_again(self):
        self.finish(self.page.run("b"), "depends")
        self.finish(self.page.run("new", "added()"), "more")
        self.end()
        written = [*RESULT, ("second()", "depends"), ("added()", "more")]
        self.assertEqual(self.shown(), written)
        self.page.ask()
        self.page.reload()
        self.assert_untouched()
        self.assertEqual(self.page.sources, {"a": "first()", "b": "second()"})
        self.assertEqual(self.shown(COPY), written)

    def test_code_stays_rejected_if_another_tab_has_replaced_it_and_is_discarded_later(self):
        self.end()
        other = Page(self.server)
        self.finish(other.run("a", "theirs()"), "theirs")
        self.wait(11)
        self.page.close("discard")
        self.assertEqual(self.shown()[0], ("theirs()", "theirs"))
        other.close("discard")
        self.assert_untouched()

    def test_a_request_that_arrives_after_the_discard_is_discarded_too(self):
        self.page.tell("discard")
        self.finish(self.page.run("b", "late()"), "late")
        self.end()
        self.assert_untouched()

    def test_a_result_that_the_user_has_seen_and_discarded_needs_no_copy(self):
        self.finish(self.request, "result")
        self.page.ask()
        self.page.close("discard")
        self.wait(100)
        self.assertEqual((self.files(), self.shown()), ([NOTEBOOK], UNCHANGED))

    def test_a_run_that_was_saved_before_the_discard_continues_into_the_file(self):
        self.page.save()
        self.page.close("discard")
        self.end()
        self.assertEqual((self.files(), self.shown()[:1]), ([NOTEBOOK], RESULT))

    def test_output_follows_a_save_under_another_name(self):
        self.page.save_as("b.ipynb")
        self.page.close("discard")
        self.end()
        self.assert_untouched()
        self.assertEqual((self.files(), self.shown("b.ipynb")[:1]), ([NOTEBOOK, "b.ipynb"], RESULT))

    def test_output_follows_the_name_that_a_later_tab_chooses(self):
        self.page.close()
        later = Page(self.server)
        later.ask()
        later.save_as("b.ipynb")
        self.end()
        self.assertEqual(self.shown("b.ipynb")[:1], RESULT)

    def test_a_deleted_cell_does_not_reach_the_file(self):
        self.page.ask(withdrawn=[self.request])
        self.end()
        self.assert_untouched()
        self.assertEqual(self.shown(COPY), RESULT)

    def test_cleared_output_is_written_nowhere(self):
        self.finish(self.request, "secret")
        self.page.ask()
        self.page.ask(withdrawn=[self.request])
        self.page.close()
        self.wait(100)
        self.assertEqual((self.files(), self.shown()), ([NOTEBOOK], UNCHANGED))

    def test_output_does_not_go_below_the_code_that_another_tab_has_saved(self):
        Page(self.server).save()
        self.end()
        self.assertEqual((self.shown(), self.shown(COPY)), (UNCHANGED, RESULT))


class SavedCode(Scene):
    def test_a_discarded_run_leaves_the_saved_output(self):
        self.finish(self.page.run("a"), "precious")
        self.page.save()
        request = self.page.run("a")
        self.page.close("discard")
        self.finish(request, "by mistake")
        self.wait()
        self.assertEqual((self.shown()[0], self.shown(COPY)), (("first()", "precious"), [("first()", "by mistake")]))

    def test_a_reload_shows_the_output_that_was_written_during_a_sleep(self):
        self.finish(self.page.run("a"), "result")
        self.wait(11)
        self.page.reload()
        self.assertEqual((self.files(), self.page.texts["a"]), ([NOTEBOOK], "result"))
