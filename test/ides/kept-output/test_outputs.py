"""How the messages of a kernel become the outputs of a cell."""
import unittest

from extension import outputs


def printed(text, widget=None, name="stdout"):
    return "stream", {"name": name, "text": text}, widget


def merged(*messages):
    cell = outputs.Outputs()
    for message in messages:
        cell.add(*message)
    return cell.joined()


def texts(*messages):
    return [output["text"] for output in merged(*messages)]


class Merging(unittest.TestCase):
    def test_only_neighbours_of_the_same_stream_are_joined(self):
        self.assertEqual(texts(printed("a"), printed("b"), printed("!", name="stderr"), printed("c")), ["ab", "!", "c"])

    def test_progress_bars_overwrite_their_line_also_across_messages(self):
        self.assertEqual(texts(*map(printed, ["one\r\n10 %", "\r", "9", "9\nab\b", "c"])), ["one\n99 %\nac"])

    def test_a_clear_removes_the_output(self):
        self.assertEqual(texts(printed("a"), ("clear_output", {"wait": False})), [])

    def test_a_clear_that_waits_keeps_the_output_until_more_comes(self):
        clear = "clear_output", {"wait": True}
        self.assertEqual(texts(printed("a"), clear, printed("b"), printed("c"), clear), ["bc"])

    def test_an_output_widget_clears_only_its_own_output(self):
        clear = "clear_output", {"wait": False}, "w"
        self.assertEqual(texts(printed("cell "), printed("old", "w"), clear, printed("new", "w")), ["cell new"])

    def test_results_and_errors_have_only_the_fields_of_the_notebook_format(self):
        result = {"data": {"text/plain": "1"}, "execution_count": 3}
        error = {"ename": "E", "evalue": "v", "traceback": ["line"]}
        self.assertEqual(
            merged(("execute_result", {**result, "transient": {}}), ("error", {**error, "engine_info": {}})),
            [{"output_type": "execute_result", "metadata": {}, **result}, {"output_type": "error", **error}],
        )

    def test_huge_output_keeps_its_beginning_and_its_end_and_marks_the_gap(self):
        start, gap, end = texts(printed("first\n"), printed(("x" * 99 + "\n") * 70_000), printed("last\n"))
        self.assertEqual((start[:6], end[-5:]), ("first\n", "last\n"))
        self.assertIn("left out a part", gap)
        self.assertEqual(round(len(start + end) / 1e6), 5)
