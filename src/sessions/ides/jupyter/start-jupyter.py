# Runs the Jupyter server in its first argument, with `python -c`. The package atelier_jupyter, which jupyter.sh writes into
# the session's folder, speeds up the start, adds the user's extensions and ignores unusable settings.
# ruff: noqa: E402
import sys
# A file of the user, such as re.py, must not replace a module.
if "" in sys.path:
    sys.path.remove("")
import os, runpy
del sys.argv[0]

sys.path.append(os.environ["ATELIER_DIRECTORY"] + "/python")
from atelier_jupyter import early_kernel, fast_start
first_kernel = early_kernel.start()
fast_start.begin()
from atelier_jupyter import kernel_list, pages, setting_files, shortcuts, static_files, warm_up
shortcuts.install()
kernel_list.install()
setting_files.install()
pages.install()
static_files.install()
warm_up.install()
if first_kernel:
    early_kernel.install(first_kernel)
runpy.run_path(sys.argv[0], run_name="__main__")
