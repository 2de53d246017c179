"""Which cell of a file gets the output of a run."""
import unittest

from extension import runs


def cell(source, id=None, cell_type="code"):
    return {"source": source, "cell_type": cell_type, "metadata": {}, **({"id": id} if id else {})}


def run(cell, code, source=None, index=0, **more):
    return runs.Run(id="", cell=cell, code=code, kernel="", kernel_name="", client="", page="", index=index, source=source, **more)


def place(cells, *all_runs):
    """Returns the positions of the runs that found a cell, and the sources of all cells."""
    placed = runs.place_runs({"nbformat_minor": 5, "cells": cells}, list(all_runs))
    return list(placed.values()), [each["source"] for each in cells]


class Places(unittest.TestCase):
    def test_unsaved_code_replaces_what_the_page_had_loaded(self):
        self.assertEqual(place([cell("old", "a")], run("a", "new", "old")), ([0], ["new"]))

    def test_an_edit_by_another_tab_stays(self):
        self.assertEqual(place([cell("theirs", "a")], run("a", "new", "old")), ([], ["theirs"]))

    def test_an_edit_that_was_saved_during_the_run_stays_and_gets_the_output(self):
        self.assertEqual(place([cell("edited", "a")], run("a", "ran", "edited", is_outdated=True)), ([0], ["edited"]))

    def test_a_cell_that_became_text_during_the_run_gets_no_output(self):
        self.assertEqual(place([cell("ran", "a", "markdown")], run("a", "ran", "ran", is_outdated=True)), ([], ["ran"]))

    def test_a_deleted_cell_does_not_come_back(self):
        self.assertEqual(place([cell("other", "b")], run("a", "ran", is_outdated=True)), ([], ["other"]))

    def test_unsaved_cells_get_their_places(self):
        placed = place([cell("1", "a"), cell("4", "d")], run("c", "3", index=1), run("b", "2", index=1))
        self.assertEqual(placed, ([2, 1], ["1", "2", "3", "4"]))

    def test_the_first_cell_of_a_new_notebook_gets_its_place(self):
        placed = place([], run("b", "2", index=1), run("a", "1", ""))
        self.assertEqual(placed, ([1, 0], ["1", "2"]))

    def test_equal_cells_without_ids_are_told_apart_by_their_position(self):
        placed = place([cell("fit()"), cell("x"), cell("fit()")], run("c", "fit()", "fit()", index=2))
        self.assertEqual(placed, ([2], ["fit()", "x", "fit()"]))
