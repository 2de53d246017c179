# Turns the messages of a kernel into the outputs of one cell, as JupyterLab does.
from __future__ import annotations

import json
import re
import time
from dataclasses import dataclass

# A long stream is kept in pieces of about this many characters, so that pages fetch only its end again.
PIECE_LENGTH = 50_000
# A cell keeps this many characters of text. Other outputs count a 16th of their size, because pages show them faster.
LIMIT = 5_000_000
# What a piece counts without its content. It limits a cell to 10,000 outputs.
PIECE_COST = 500
GAP = "\n[Atelier left out a part of this output, because it is too long.]\n"

last_stamp = 0


# Returns the time in microseconds, and never the same value twice. Stamps stay comparable after a session restarts.
def stamp() -> int:
    global last_stamp
    last_stamp = max(last_stamp + 1, time.time_ns() // 1000)
    return last_stamp


# Appends text as a terminal does. `back` is the distance of the cursor from the end. Returns the new text and distance.
def write_text(text: str, back: int, more: str) -> tuple[str, int]:
    if back == 0 and "\r" not in more and "\b" not in more:
        return text + more, 0
    start = text.rfind("\n") + 1
    done, line = [text[:start]], text[start:]
    at = len(line) - back
    for part in re.split("([\n\r\b])", more):
        if part == "\n":
            done.append(line + "\n")
            line, at = "", 0
        elif part == "\r":
            at = 0
        elif part == "\b":
            if at > 0:
                line, at = line[: at - 1] + line[at:], at - 1
        else:
            line, at = line[:at] + part + line[at + len(part) :], at + len(part)
    return "".join(done) + line, len(line) - at


@dataclass(eq=False)
class Piece:
    id: int
    version: int
    output: dict
    cost: int = 0
    display_id: str | None = None
    # The Output widget for which this piece is meant.
    widget: str | None = None


class Outputs:
    def __init__(self) -> None:
        self.pieces: list[Piece] = []
        self._cost = 0
        self._back = 0
        self._gap: Piece | None = None
        self._waiting_clears: set[str | None] = set()

    def add(self, kind: str, content: dict, widget: str | None = None) -> None:
        if kind == "clear_output":
            self._waiting_clears.add(widget)
        if widget in self._waiting_clears and not content.get("wait"):
            self._clear(widget)
        if kind == "stream":
            self._write(content["name"], content["text"], widget)
        elif kind == "error":
            self._append({"output_type": kind, **{key: content[key] for key in ("ename", "evalue", "traceback")}}, widget)
        elif kind != "clear_output":
            output = {"output_type": kind, "data": content["data"], "metadata": content.get("metadata") or {}}
            if kind == "execute_result":
                output["execution_count"] = content.get("execution_count")
            self._append(output, widget).display_id = display_id_of(content)
        self._shorten()

    # Applies `update_display_data`. Returns whether this cell has such a display.
    def update(self, content: dict) -> bool:
        display_id = display_id_of(content)
        found = [piece for piece in self.pieces if piece.display_id == display_id]
        for piece in found:
            self._set(piece, {**piece.output, "data": content["data"], "metadata": content.get("metadata") or {}})
        return bool(found)

    # Returns the outputs as a notebook stores them.
    def joined(self) -> list[dict]:
        outputs: list[dict] = []
        for piece in self.pieces:
            name = piece.output.get("name")
            if name and outputs and outputs[-1].get("name") == name:
                outputs[-1]["text"] += piece.output["text"]
            else:
                outputs.append(dict(piece.output))
        return outputs

    def _write(self, name: str, more: str, widget: str | None) -> None:
        last = self.pieces[-1] if self.pieces else None
        if last is None or last is self._gap or last.output.get("name") != name or last.widget != widget:
            last, self._back = self._append(stream(name, ""), widget), 0
        text, self._back = write_text(last.output["text"], self._back, more)
        start = 0
        while len(text) - start > 2 * PIECE_LENGTH:
            end = text.rfind("\n", start, start + PIECE_LENGTH) + 1 or start + PIECE_LENGTH
            self._set(last, stream(name, text[start:end]))
            last, start = self._append(stream(name, ""), widget), end
        self._set(last, stream(name, text[start:]))
        self._back = min(self._back, len(text) - start)

    def _append(self, output: dict, widget: str | None) -> Piece:
        piece = Piece(stamp(), 0, output, widget=widget)
        self.pieces.append(piece)
        self._set(piece, output)
        return piece

    def _set(self, piece: Piece, output: dict) -> None:
        cost = PIECE_COST + (len(output["text"]) if "text" in output else len(json.dumps(output)) // 16)
        self._cost += cost - piece.cost
        piece.output, piece.cost, piece.version = output, cost, stamp()

    def _clear(self, widget: str | None) -> None:
        self._waiting_clears.discard(widget)
        self.pieces = [piece for piece in self.pieces if widget not in (None, piece.widget)]
        self._cost = sum(piece.cost for piece in self.pieces)
        if self._gap not in self.pieces:
            self._gap = None

    # Keeps the beginning and the end, which has the result or the error.
    def _shorten(self) -> None:
        if self._cost <= LIMIT or len(self.pieces) < 3:
            return
        if self._gap is None:
            at, cost = 1, self.pieces[0].cost
            while at < len(self.pieces) - 2 and cost < LIMIT // 5:
                at, cost = at + 1, cost + self.pieces[at].cost
            self._gap = Piece(stamp(), stamp(), stream("stderr", GAP))
            self.pieces.insert(at, self._gap)
        after = self.pieces.index(self._gap) + 1
        while self._cost > LIMIT and after < len(self.pieces) - 1:
            self._cost -= self.pieces.pop(after).cost


def stream(name: str, text: str) -> dict:
    return {"output_type": "stream", "name": name, "text": text}


def display_id_of(content: dict) -> str | None:
    return (content.get("transient") or {}).get("display_id")
