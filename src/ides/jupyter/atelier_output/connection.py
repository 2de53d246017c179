# Lets the keeper read along on the WebSockets of kernels. All messages still take Jupyter's own path.
from __future__ import annotations

import json
from contextlib import contextmanager

from jupyter_server.services.kernels.connection.base import deserialize_msg_from_ws_v1

from .kernels import HeldStream

ADDRESSED = ("shell", "stdin")


def watched_connection(base: type, keeper) -> type:
    class WatchedConnection(base):
        _watch = None

        # A fault here must not keep users from their kernels.
        @contextmanager
        def _guard(self):
            try:
                yield
            except Exception:
                self.log.exception("Atelier cannot keep the output of kernel %s", self.kernel_id)

        def connect(self, *args, **options):
            client = self.session.session
            with self._guard():
                self._watch = keeper.watch(self.kernel_id)
                self._watch.orphan(client)
                self._watch.connections[client] = self
            connected = super().connect(*args, **options)
            # A kernel knows a client by one socket, so a client that returns gets its own back.
            for name, held in (self._watch.held.pop(client, {}) if self._watch else {}).items():
                if self.channels.get(name) is held:
                    self.channels[name] = held.stream
                else:
                    held.stream.close()
            return connected

        def create_stream(self, *args, **options):
            client = self.session.session
            held = self._watch.held.get(client) if self._watch and self._watch.is_running_for(client) else None
            if not held:
                return super().create_stream(*args, **options)
            for name in ("iopub", "control"):
                self.channels[name] = getattr(self.kernel_manager, f"connect_{name}")(identity=self.session.bsession)
                self.channels[name].channel = name
            self.channels.update(held)

        def disconnect(self, *args, **options):
            client, watch = self.session.session, self._watch
            with self._guard():
                if watch and watch.connections.get(client) is self:
                    del watch.connections[client]
                    keeper.check(self.kernel_id)
                    watch.orphan(client)
                    if watch.is_running_for(client) and self.channels:
                        watch.held[client] = {name: HeldStream(self.channels[name], watch.on_reply) for name in ADDRESSED}
                        self.channels.update(watch.held[client])
            return super().disconnect(*args, **options)

        def handle_incoming_message(self, incoming_msg, *args, **options):
            with self._guard():
                self._read_request(incoming_msg)
            return super().handle_incoming_message(incoming_msg, *args, **options)

        def handle_outgoing_message(self, stream, outgoing_msg, *args, **options):
            with self._guard():
                if self._watch and getattr(stream, "channel", None) in ADDRESSED:
                    self._watch.on_reply(outgoing_msg)
            return super().handle_outgoing_message(stream, outgoing_msg, *args, **options)

        def _read_request(self, frame) -> None:
            if self.subprotocol:
                _channel, parts = deserialize_msg_from_ws_v1(frame)
                header = json.loads(parts[0])
                if header["msg_type"] not in ("execute_request", "input_reply"):
                    return
                message = {"header": header, "metadata": json.loads(parts[2]), "content": json.loads(parts[3])}
            elif isinstance(frame, str):
                message = json.loads(frame)
            else:
                return
            kind = message["header"]["msg_type"]
            if kind == "input_reply":
                self._watch.on_input(message["content"]["value"])
            elif kind == "execute_request" and "atelier" in (message.get("metadata") or {}):
                keeper.start_run(self.kernel_id, self.session.session, message)

    return WatchedConnection
