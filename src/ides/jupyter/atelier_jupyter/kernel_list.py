"""Keeps the list of kernels current: when a page asks for it, list-kernels.sh first looks for new environments.

A slow home directory delays the answer by at most a second, and the next answer has the result.
"""

import os
import subprocess
import time

SCRIPT = os.path.join(os.environ["ATELIER_DIRECTORY"], "list-kernels")


def refresh_kernels(change, server):
    listing, ended = None, 0

    def get_fresh_specs(proceed):
        nonlocal listing, ended
        # A page asks several times while it loads.
        if time.monotonic() - ended > 2 and (listing is None or listing.poll() is not None):
            try:
                listing = subprocess.Popen(["/bin/sh", SCRIPT], stdin=subprocess.DEVNULL)
                listing.wait(1)
            except (OSError, subprocess.TimeoutExpired):
                pass
            ended = time.monotonic()
        return proceed()

    # Not a subclass, because users and extensions choose the class of this manager.
    if os.path.exists(SCRIPT):
        change.replace(server.kernel_spec_manager, "get_all_specs", get_fresh_specs)
