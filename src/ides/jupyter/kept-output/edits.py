# Remembers the unsaved cells that were written into a notebook file, because the user can still reject them.
from __future__ import annotations

from dataclasses import dataclass


@dataclass(eq=False)
class Edit:
    page: str
    # The cell as it was written. Notebooks before format 4.5 have no ids.
    id: str | None
    source: str
    index: int
    # The cell that it replaced, or None if it is new.
    former: dict | None
    is_rejected: bool = False

    @property
    def changes_code(self) -> bool:
        return not self.made(self.former) or self.former["cell_type"] != "code"

    def made(self, cell: dict | None) -> bool:
        return cell is not None and cell.get("id") == self.id and cell["source"] == self.source


# Takes the rejected edits out of the cells. Returns the edits whose cells were replaced or removed.
def undo_edits(cells: list[dict], edits: list[Edit]) -> list[Edit]:
    undone = []
    for at, edit in reversed(list(enumerate(edits))):
        if not edit.is_rejected:
            continue
        later = next((each for each in edits[at + 1 :] if not each.is_rejected and edit.made(each.former)), None)
        places = [place for place, cell in enumerate(cells) if edit.made(cell)]
        if later:
            later.former = edit.former
        elif places:
            place = min(places, key=lambda each: abs(each - edit.index))
            cells[place : place + 1] = [dict(edit.former)] if edit.former else []
            undone.append(edit)
    return undone
