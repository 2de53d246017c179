# Runs in the Jupyter server before it starts. When a page asks for the kernels, list-kernels.sh first looks for new
# environments. A slow home directory delays the answer by at most a second, and the next answer has the result.
# ruff: noqa: E402
import sys
# A file of the user, such as re.py, must not replace a module.
if "" in sys.path:
    sys.path.remove("")

def refresh_kernels_on_request():
    import os, subprocess, time
    from jupyter_client.kernelspec import KernelSpecManager
    script = os.path.join(os.environ["ATELIER_DIRECTORY"], "list-kernels")
    get_all_specs = KernelSpecManager.get_all_specs
    listing, ended = None, 0

    def get_fresh_specs(self):
        nonlocal listing, ended
        # A page asks several times while it loads.
        if time.monotonic() - ended > 2 and (listing is None or listing.poll() is not None):
            try:
                listing = subprocess.Popen(["/bin/sh", script], stdin=subprocess.DEVNULL)
                listing.wait(1)
            except (OSError, subprocess.TimeoutExpired):
                pass
            ended = time.monotonic()
        return get_all_specs(self)

    if os.path.exists(script):
        KernelSpecManager.get_all_specs = get_fresh_specs

try:
    refresh_kernels_on_request()
except ImportError:
    pass
