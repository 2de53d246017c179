"""Prints the names and versions of this Python's packages. It reads only names of folders, because importlib.metadata is slow."""

import os
import sys

for folder in sys.path[1:]:
    if os.path.isdir(folder):
        for name in sorted(os.listdir(folder)):
            if name.endswith((".dist-info", ".egg-info")):
                print(name)
