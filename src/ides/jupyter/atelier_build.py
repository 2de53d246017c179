"""Keeps this Python working when Atelier updates Jupyter."""

import mmap
import os
import sys

# The installer replaces this text with the path of this Python that updates keep.
PROGRAM = "GIVEN_PROGRAM"
build = os.path.realpath(sys.prefix)

# Before 3.11, virtual environments of users would need this build instead of the system's Python.
if sys._base_executable == sys.executable:
    sys._base_executable = os.path.realpath(sys.executable)

# pip and ipykernel write this path into the commands and kernels in home directories.
if os.path.exists(PROGRAM):
    sys.executable = PROGRAM

# A running process keeps the packages of its build, also those that it imports later.
sys.path[:] = [
    build + path[len(sys.prefix) :] if path.startswith(sys.prefix + os.sep) else path
    for path in sys.path
]

# The installer keeps each build whose files a process has mapped.
with open(os.path.join(build, "pyvenv.cfg"), "rb") as file:
    in_use = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
