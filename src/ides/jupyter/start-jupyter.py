# Runs the Jupyter server in its first argument, with `python -c`. The package atelier_jupyter, which jupyter.sh writes into
# the session's folder, speeds up the start, adds the user's extensions and ignores unusable settings.
# ruff: noqa: E402
import sys
# A file of the user, such as re.py, must not replace a module.
if "" in sys.path:
    sys.path.remove("")
import os
del sys.argv[0]

sys.path.append(os.environ["ATELIER_DIRECTORY"] + "/python")
from atelier_jupyter import server
server.run(sys.argv[0])
