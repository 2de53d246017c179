"""If Jupyter fails to start, tries again: without each of the user's files, without all, and without Atelier's changes."""

import json
import os

from . import problems

# Passes two things to the next process: the remaining attempts, and the broken files. An attempt is a list of files to leave
# out. The last one is None, and leaves out the changes.
VARIABLE = "ATELIER_JUPYTER_ATTEMPTS"

# The configuration files of the user that Jupyter has read.
files_read = []
_attempts, _broken = json.loads(os.environ.pop(VARIABLE, "[[], {}]"))


def is_without_changes():
    return _attempts == [None]


def begin():
    if not _attempts or is_without_changes():
        return
    for file, reason in _broken.items():
        problems.ignore_file(file, reason)
    for file in _attempts[0]:
        problems.ignore_file(file, "Jupyter does not start with it. The log of the session has the error.")


def start_again():
    """Replaces this process with the next attempt. Returns if there is none."""
    remaining = _attempts[1:] if _attempts else plan([file for file in files_read if not problems.is_ignored(file)])
    if not remaining:
        return
    without = ", ".join(map(problems.short, remaining[0] or ["Atelier's changes"]))
    problems.log(f"Jupyter has failed. Trying without {without}.")
    with open("/proc/self/cmdline", "rb") as file:
        command = file.read().split(b"\0")[:-1]
    state = [remaining, _broken if _attempts else problems.ignored_files()]
    os.execve(command[0], command, {**os.environ, VARIABLE: json.dumps(state)})


def plan(files):
    return [*([file] for file in reversed(files)), *([files] if len(files) > 1 else []), None]
