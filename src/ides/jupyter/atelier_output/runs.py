# A run is one execution of a cell. This file also decides which cell of a notebook file receives its output.
from __future__ import annotations

from dataclasses import dataclass, field

from .outputs import Outputs, stamp, stream

# A killed session writes nothing more, so each write of a running cell says that it is incomplete.
UNFINISHED = "\nThis cell was still running when this output was saved.\n"
DIED = "\nThe kernel died while this cell was running.\n"
STOPPED = "\nThe kernel or its session was stopped while this cell was running.\n"


@dataclass(eq=False)
class Run:
    # The id of the execute_request.
    id: str
    cell: str
    code: str
    # The cell's position in the file, as far as the page knows.
    index: int
    kernel: str = ""
    # The id of the WebSocket's session, to which the kernel addresses replies and prompts.
    client: str = ""
    # The output may go into the file: the page had no unsaved change of its cells at the start, or has saved since.
    is_for_file: bool = False
    # The number of the page's last draft before the start.
    after_draft: int = -1
    outputs: Outputs = field(default_factory=Outputs)
    count: int | None = None
    is_running: bool = True
    # The kernel has replied with an error. Packages such as rich show errors as ordinary output.
    has_error_reply: bool = False
    # The input_request for which the kernel waits.
    prompt: dict | None = None
    # The WebSocket that started the run is gone, so its page may lack output.
    is_orphan: bool = False
    # The file has this run, at least its beginning.
    is_in_file: bool = False
    # The user has seen the result, and has cleared it or deleted its cell.
    is_withdrawn: bool = False
    # Stamps: the last change, the last news for pages, and the versions that the page has confirmed, that need no more
    # writing, and that the server has written into the file.
    version: int = field(default_factory=stamp)
    noted: int = field(default_factory=stamp)
    seen: int = 0
    settled: int = 0
    written: int = 0

    # Returns a run of an earlier server from its `record` and the notebook that has its output.
    @staticmethod
    def restored(record: dict, cells: list[dict]) -> Run:
        cell = cells[record["index"]]
        run = Run(record["id"], record["cell"], record["code"], record["index"], count=cell["execution_count"], is_running=False, is_orphan=True)
        run.version, run.noted, run.written = record["version"], record["version"], record["written"]
        for output in cell["outputs"]:
            run.outputs.add(output["output_type"], output)
        return run

    def record(self) -> dict:
        return {name: getattr(self, name) for name in ("id", "cell", "code", "index", "version", "written")}

    def change(self) -> None:
        self.version = self.noted = stamp()

    def add(self, kind: str, content: dict, widget: str | None = None) -> None:
        self.outputs.add(kind, content, widget)
        self.change()

    def end(self) -> None:
        if self.is_running:
            self.is_running, self.prompt = False, None
            self.change()

    # Ends the run, and says why if it had begun.
    def cut_off(self, text: str) -> None:
        if self.is_running and self.has_begun:
            self.add("stream", {"name": "stderr", "text": text})
        self.end()

    @property
    def has_begun(self) -> bool:
        return self.count is not None or bool(self.outputs.pieces)

    @property
    def is_complete(self) -> bool:
        return not self.is_running and not is_cut_off([piece.output for piece in self.outputs.pieces[-1:]])

    @property
    def has_succeeded(self) -> bool:
        return self.is_complete and not self.has_error_reply and not any(is_error(piece.output) for piece in self.outputs.pieces)

    # Whether the run has output that only the server has.
    @property
    def is_away(self) -> bool:
        return self.version > self.seen and (self.is_orphan or self.written > 0)

    def put_into(self, cell: dict) -> None:
        outputs = self.outputs.joined() + ([stream("stderr", UNFINISHED)] if self.is_running else [])
        cell.update(outputs=outputs, execution_count=self.count, metadata={**cell["metadata"], "trusted": True})


def is_error(output: dict) -> bool:
    return output["output_type"] == "error"


def is_cut_off(outputs: list[dict]) -> bool:
    return any(last.get("ename") == "KeyboardInterrupt" or last.get("text", "").endswith((UNFINISHED, DIED, STOPPED)) for last in outputs[-1:])


# Returns the position of the run's cell if that has exactly the code that ran. Notebooks before format 4.5 have no ids.
def find_cell(run: Run, cells: list[dict], taken) -> int | None:
    fitting = [
        at
        for at, cell in enumerate(cells)
        if cell["cell_type"] == "code" and cell["source"] == run.code and cell.get("id", run.cell) == run.cell and at not in taken
    ]
    return min(fitting, key=lambda at: abs(at - run.index), default=None)


# Only a run that has succeeded replaces a saved result. What a cell printed before it failed or was stopped is a result too.
def may_replace(run: Run, cell: dict) -> bool:
    saved = cell["outputs"]
    is_unfinished = any(last.get("text", "").endswith(UNFINISHED) for last in saved[-1:])
    # A page saves a running cell without its number.
    is_own_part = run.is_in_file and (run.written > 0 or is_unfinished or cell.get("execution_count") is None)
    return run.has_succeeded or is_own_part or all(map(is_error, saved))


# Puts the output of runs into the cells of a file, and changes nothing else. Returns the runs that it took, by position.
def place_runs(cells: list[dict], runs: list[Run]) -> dict[int, Run]:
    placed: dict[int, Run] = {}
    for run in runs:
        at = find_cell(run, cells, placed)
        if at is not None and may_replace(run, cells[at]):
            run.put_into(cells[at])
            placed[at] = run
    return placed
