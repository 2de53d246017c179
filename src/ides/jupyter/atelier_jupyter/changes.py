"""Keeps a change of Atelier from breaking a Jupyter that it does not fit. Jupyter then runs its own code instead."""

import contextlib
import functools

from . import problems

# The reason for each change that does not fit, by its name. The doctor asks for them.
left_out = {}
has_started = False
_after_start = []


class Change:
    def __init__(self, name):
        self.name = name

    def leave_out(self, reason):
        if self.name not in left_out:
            left_out[self.name] = reason
            problems.log(f"Jupyter runs without the change {self.name}: {reason}")

    @contextlib.contextmanager
    def attempt(self):
        """Leaves the change out if the block fails."""
        try:
            yield
        except Exception as error:
            self.leave_out(describe(error))

    def after_start(self, step):
        """Calls `step` with the server when all extensions are loaded."""
        _after_start.append((self, step))

    def replace(self, owner, name, replacement):
        """Replaces a function or method of Jupyter, as `guard` describes."""
        original = getattr(owner, name)
        setattr(owner, name, functools.wraps(original)(self.guard(original, replacement)))

    def guard(self, original, replacement):
        """Returns a function that calls `replacement(proceed, ...)`. `proceed()` calls `original` with Jupyter's arguments.

        If `replacement` fails, the caller gets the outcome of `original`, which never runs twice for that.
        """

        def guarded(*args, **options):
            if self.name in left_out:
                return original(*args, **options)
            results, errors = [], []

            def proceed():
                try:
                    results.append(original(*args, **options))
                except Exception as error:
                    errors.append(error)
                    raise
                return results[-1]

            try:
                return replacement(proceed, *args, **options)
            except Exception as error:
                if error in errors:
                    raise
                self.leave_out(describe(error))
            if errors and not results:
                raise errors[-1]
            return results[-1] if results else original(*args, **options)

        return guarded


def describe(error):
    return f"{type(error).__name__}: {problems.sentence(error)}"


def finish_start(server):
    global has_started
    has_started = True
    for change, step in _after_start:
        with change.attempt():
            step(server)
