"""Lets extensions start kernels of their own, as nbgrader does, although sessions use unix sockets instead of TCP."""

import os
import secrets
from typing import Callable

from .changes import Change


def use_absolute_paths(change: Change, _server: object) -> None:
    """Moves relative sockets into the session's private folder. A kernel in another folder would not find them.

    The option KernelManager.ip cannot do this, because kernels that start together would choose the same paths.
    """
    from jupyter_client.manager import KernelManager

    folder = os.environ["JUPYTER_RUNTIME_DIR"]

    def write_connection_file(
        proceed: Callable[[], object], manager: KernelManager, *_args: object, **_options: object
    ) -> object:
        if manager.transport == "ipc" and not os.path.isabs(manager.ip):
            manager.ip = os.path.join(folder, f"kernel-{secrets.token_hex(8)}-ipc")
        return proceed()

    change.replace(KernelManager, "write_connection_file", write_connection_file)
