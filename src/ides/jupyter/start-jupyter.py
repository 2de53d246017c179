"""Runs the Jupyter server in the first argument with Atelier's changes."""

import os
import sys

# Python leaves this folder out if the user has set PYTHONSAFEPATH.
sys.path.append(os.path.dirname(__file__))

from atelier_jupyter import server  # noqa: E402

del sys.argv[0]
server.run(sys.argv[0])
