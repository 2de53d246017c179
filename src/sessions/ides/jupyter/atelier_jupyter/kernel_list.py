"""Keeps the list of kernels current: when a page asks for it, list-kernels.sh first looks for new environments.

A slow home directory delays the answer by at most a second, and the next answer has the result.
"""

import os
import subprocess
import time

from jupyter_client.kernelspec import KernelSpecManager

SCRIPT = os.path.join(os.environ["ATELIER_DIRECTORY"], "list-kernels")


def install():
    get_all_specs = KernelSpecManager.get_all_specs
    listing, ended = None, 0

    def get_fresh_specs(self):
        nonlocal listing, ended
        # A page asks several times while it loads.
        if time.monotonic() - ended > 2 and (listing is None or listing.poll() is not None):
            try:
                listing = subprocess.Popen(["/bin/sh", SCRIPT], stdin=subprocess.DEVNULL)
                listing.wait(1)
            except (OSError, subprocess.TimeoutExpired):
                pass
            ended = time.monotonic()
        return get_all_specs(self)

    if os.path.exists(SCRIPT):
        KernelSpecManager.get_all_specs = get_fresh_specs
