# Listens to one kernel, whether pages are connected or not, and gives its messages to the runs that caused them.
from __future__ import annotations

import json

from .outputs import display_id_of, stamp
from .runs import DIED, STOPPED, Run

OUTPUTS = ("stream", "display_data", "execute_result", "error", "clear_output")


# Returns the header and the parent's header of a signed message from ZeroMQ, and its content as JSON text.
def split(parts: list[bytes]) -> tuple[dict, dict, str]:
    header, parent, _metadata, content = parts[parts.index(b"<IDS|MSG>") + 2 :][:4]
    return json.loads(header), json.loads(parent) or {}, content.decode(errors="replace")


class HeldStream:
    # Stands in for a socket of a closed WebSocket. Jupyter would close that socket, and the kernel would then send the
    # prompt of `input()` to nobody.
    def __init__(self, stream, listener) -> None:
        self.stream = stream
        self.is_given_up = False
        self._listener = listener
        self._callback = None
        stream.on_recv(self._receive)

    def __getattr__(self, name: str):
        return getattr(self.stream, name)

    def on_recv(self, callback) -> None:
        self._callback = callback

    def close(self) -> None:
        self.is_given_up = True

    def _receive(self, parts: list[bytes]) -> None:
        self._listener(parts)
        if self._callback:
            self._callback(parts)


class KernelWatch:
    def __init__(self, manager) -> None:
        self.manager = manager
        # The newest WebSocket of each client, and the sockets of clients that have none.
        self.connections: dict[str, object] = {}
        self.held: dict[str, dict[str, HeldStream]] = {}
        self._runs: dict[str, Run] = {}
        # The Output widgets that capture the messages of a request, by widget.
        self._captures: dict[str, str] = {}
        self._prompts: set[str] = set()
        self._iopub = None
        self._process = None
        manager.add_restart_callback(self._on_death)

    def start(self, run: Run) -> None:
        self._runs = {key: each for key, each in self._runs.items() if each.is_running or each.cell != run.cell}
        self._runs[run.id] = run

    def is_running_for(self, client: str) -> bool:
        return any(run.is_running and run.client == client for run in self._runs.values())

    def orphan(self, client: str) -> None:
        for run in self._runs.values():
            if run.client == client and not run.is_orphan:
                run.is_orphan, run.noted = True, stamp()
                if run.is_running:
                    run.change()

    # Notices a restart of the kernel, and closes the sockets that no run needs.
    def check(self) -> None:
        process = getattr(self.manager.provisioner, "pid", 0)
        if self._iopub is None or process != self._process:
            self.close()
            self._process = process
            self._iopub = self.manager.connect_iopub()
            self._iopub.on_recv(self._on_iopub)
        for client, streams in list(self.held.items()):
            if all(each.is_given_up for each in streams.values()) and not self.is_running_for(client):
                for each in self.held.pop(client).values():
                    each.stream.close()

    def cut_off(self) -> None:
        for run in self._runs.values():
            run.cut_off(STOPPED)

    def close(self) -> None:
        self.cut_off()
        self._captures.clear()
        if self._iopub is not None:
            self._iopub.close()

    def _on_death(self) -> None:
        self._iopub.flush()
        for run in self._runs.values():
            run.cut_off(DIED)

    # Reads a message that the kernel has sent to one client.
    def on_reply(self, parts: list[bytes]) -> None:
        header, parent, text = split(parts)
        run = self._runs.get(parent.get("msg_id"))
        if run and header["msg_type"] == "input_request":
            # Jupyter repeats messages to a client that returns.
            if run.is_running and header["msg_id"] not in self._prompts:
                self._prompts.add(header["msg_id"])
                run.prompt = {"header": header, "content": json.loads(text)}
                run.change()
        elif run:
            status = json.loads(text).get("status")
            run.has_error_reply = status != "ok"
            # Other runs end with their status, which follows their output. R sends no status for cells after an error.
            if status in ("abort", "aborted"):
                run.end()

    def on_input(self, value: str) -> None:
        for run in self._runs.values():
            if run.prompt:
                asked, run.prompt = run.prompt["content"], None
                shown = "·" * 8 if asked.get("password") else value
                run.add("stream", {"name": "stdin", "text": f"{asked['prompt']} {shown}\n"})

    def _on_iopub(self, parts: list[bytes]) -> None:
        header, parent, text = split(parts)
        kind, run = header["msg_type"], self._runs.get(parent.get("msg_id"))
        if kind == "comm_msg":
            if '"msg_id"' in text:
                self._on_widget_state(json.loads(text))
            return
        content = json.loads(text)
        if kind in ("display_data", "update_display_data") and display_id_of(content):
            for each in self._runs.values():
                if each.outputs.update(content):
                    each.change()
        if run is None:
            return
        if kind == "execute_input":
            run.count = content.get("execution_count")
            run.change()
        elif kind == "status" and content["execution_state"] == "idle":
            # Jupyter interrupts a kernel before it stops or restarts it. The run then ends with the kernel.
            if not self.manager.shutting_down:
                run.end()
        elif kind in OUTPUTS:
            widget = next((key for key, request in reversed(self._captures.items()) if request == run.id), None)
            # Only the page that started a run fills its Output widgets. Without that page, the cell gets their output.
            if widget is None or run.is_orphan:
                run.add(kind, content, widget)

    def _on_widget_state(self, content: dict) -> None:
        state = content["data"].get("state")
        if isinstance(state, dict) and "msg_id" in state:
            self._captures.pop(content["comm_id"], None)
            if state["msg_id"]:
                self._captures[content["comm_id"]] = state["msg_id"]
