"""Which cell of a file gets the output of a run."""
import unittest

from extension import runs


def cell(source, id=None, cell_type="code"):
    return {"source": source, "cell_type": cell_type, "metadata": {}, "outputs": [], **({"id": id} if id else {})}


def places(cells, *codes, index=0):
    return list(runs.place_runs(cells, [runs.Run("", "a", code, index) for code in codes]))


class Places(unittest.TestCase):
    def test_a_cell_is_found_by_its_id(self):
        self.assertEqual(places([cell("fit()", "b"), cell("fit()", "a")], "fit()"), [1])

    def test_a_cell_with_other_code_gets_no_output(self):
        self.assertEqual(places([cell("fit() ", "a")], "fit()"), [])

    def test_a_cell_that_became_text_gets_no_output(self):
        self.assertEqual(places([cell("fit()", "a", "markdown")], "fit()"), [])

    def test_equal_cells_without_ids_are_told_apart_by_their_position(self):
        self.assertEqual(places([cell("fit()"), cell("x"), cell("fit()")], "fit()", index=2), [2])

    def test_two_runs_never_share_a_cell(self):
        self.assertEqual(places([cell("fit()")], "fit()", "fit()"), [0])
