# A run is one execution of a cell. This file also decides which cell of a notebook file receives its output.
from __future__ import annotations

from dataclasses import dataclass, field

from .outputs import Outputs, stamp, stream

# A killed session writes nothing more, so each write of a running cell says that it is incomplete.
UNFINISHED = "\nThis cell was still running when this output was saved.\n"


@dataclass(eq=False)
class Run:
    # The id of the execute_request.
    id: str
    cell: str
    code: str
    kernel: str
    kernel_name: str
    # The id of the WebSocket's session, to which the kernel addresses replies and prompts.
    client: str
    page: str
    # The cell's position and source in the file, as far as the page knows. A cell that was never saved has no source.
    index: int
    source: str | None
    outputs: Outputs = field(default_factory=Outputs)
    count: int | None = None
    is_running: bool = True
    # The input_request for which the kernel waits.
    prompt: dict | None = None
    # The WebSocket that started the run is gone, so its page may lack output.
    is_orphan: bool = False
    # The file was saved or replaced after the start of the run, so the run must not change its code.
    is_outdated: bool = False
    # A page has saved the cell after the start of the run.
    is_saved: bool = False
    # The run's page was closed or shows another file, so it will not save the run.
    is_left: bool = False
    # Stamps: the last change, the last news for pages, the last question of the run's page, and the versions that the
    # page has confirmed, that need no more writing, and that were written into the notebook itself.
    version: int = field(default_factory=stamp)
    noted: int = field(default_factory=stamp)
    heard: int = field(default_factory=stamp)
    seen: int = 0
    settled: int = 0
    written: int = 0

    def note(self) -> None:
        self.noted = stamp()

    def change(self) -> None:
        now = stamp()
        # The page had no reason to ask until now.
        if self.version <= min(self.seen, self.settled):
            self.heard = now
        self.version = self.noted = now

    def add(self, kind: str, content: dict, widget: str | None = None) -> None:
        self.outputs.add(kind, content, widget)
        self.change()

    def end(self) -> None:
        if self.is_running:
            self.is_running, self.prompt = False, None
            self.change()

    # Ends the run, and says why if it had begun.
    def cut_off(self, text: str) -> None:
        if self.is_running and self.count is not None:
            self.add("stream", {"name": "stderr", "text": text})
        self.end()

    def leave(self) -> None:
        self.is_left = self.is_orphan = True

    # Whether the run has output that only the server has.
    @property
    def is_away(self) -> bool:
        return self.version > self.seen and (self.is_orphan or self.written > 0)

    def as_cell(self) -> dict:
        outputs = self.outputs.joined()
        if self.is_running and self.count is not None:
            outputs.append(stream("stderr", UNFINISHED))
        return {"cell_type": "code", "source": self.code, "metadata": {"trusted": True}, "outputs": outputs, "execution_count": self.count}


# Returns the cell of a run. Notebooks before format 4.5 have no ids, so their cells are recognized by their source.
def find_cell(run: Run, cells: list[dict], taken: list[dict]) -> dict | None:
    alike = []
    for at, cell in enumerate(cells):
        if cell.get("id") == run.cell:
            return cell
        is_same = cell["source"] == run.source or (run.is_outdated and cell["source"] == run.code)
        if "id" not in cell and cell["cell_type"] == "code" and is_same and not any(cell is other for other in taken):
            alike.append(at)
    return cells[min(alike, key=lambda at: abs(at - run.index))] if alike else None


# Puts runs into a notebook, with the code that they ran. Returns the position of each run that found its cell.
def place_runs(notebook: dict, runs: list[Run]) -> dict[Run, int]:
    cells = notebook["cells"]
    placed: dict[Run, dict] = {}
    for run in runs:
        cell = find_cell(run, cells, list(placed.values()))
        # The empty cell that a page shows in a new notebook is not in the file either.
        if cell is None and not run.source and not run.is_outdated:
            cell = run.as_cell()
            if notebook["nbformat_minor"] >= 5:
                cell["id"] = run.cell
            cells.insert(run.index, cell)
        if cell is None or cell["source"] not in (run.code, run.source):
            continue
        if cell["cell_type"] != "code":
            if run.is_outdated:
                continue
            cell.pop("attachments", None)
        source = cell["source"] if run.is_outdated else run.code
        cell.update(run.as_cell(), source=source, metadata={**cell["metadata"], "trusted": True})
        placed[run] = cell
    positions = {id(cell): at for at, cell in enumerate(cells)}
    return {run: positions[id(cell)] for run, cell in placed.items()}
