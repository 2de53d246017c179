"""Runs "atelier setup" on a terminal, and types one argument after each question."""

import os
import pty
import select
import sys

answers = sys.argv[1:]
pid, terminal = pty.fork()
if pid == 0:
    os.execvp("atelier", ["atelier", "setup"])
try:
    while output := os.read(terminal, 65536):
        sys.stdout.buffer.write(output)
        # A person waits for the question, too.
        is_asked = output.endswith(b": ") and not select.select([terminal], [], [], 1)[0]
        if answers and is_asked:
            os.write(terminal, answers.pop(0).encode() + b"\r")
except OSError:
    pass
sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
