"""Collects what the server has ignored. The pages show it, and the session's log contains it."""

import os
import sys

HOME = os.path.expanduser("~")

# The reason for each ignored setting by file, and for each file that is ignored as a whole.
_settings = {}
_files = {}


def ignore_setting(file, setting, reason):
    """Notes a setting by its name only, because its value may be a secret."""
    reasons = _settings.setdefault(file, {})
    if setting not in reasons:
        reasons[setting] = reason
        log(f"Ignored {setting} in {short(file)}: {reason}")


def ignore_file(file, reason):
    if file not in _files:
        _files[file] = reason
        log(f"Ignored {short(file)}: {reason}")


def ignored_files():
    return dict(_files)


def is_ignored(file):
    return file in _files


def messages():
    """Returns one message for each ignored file, and one for the settings of a file that have the same reason."""
    found = [f"Ignored {short(file)}: {reason}" for file, reason in _files.items()]
    for file, reasons in _settings.items():
        for reason in dict.fromkeys(reasons.values()):
            names = ", ".join(name for name in reasons if reasons[name] == reason)
            found.append(f"Ignored {names} in {short(file)}: {reason}")
    return found


def broken_environments():
    """Returns the messages of lost-python.sh."""
    try:
        with open(os.environ.get("ATELIER_DIRECTORY", "") + "/broken-environments", encoding="utf-8", errors="replace") as file:
            return file.read().splitlines()
    except OSError:
        return []


def short(path):
    return "~" + path[len(HOME) :] if path.startswith(HOME + os.sep) else path


def sentence(error):
    """Returns the first line of an exception or text, or names the missing package that has caused it."""
    for cause in (error, getattr(error, "__context__", None)):
        if isinstance(cause, ModuleNotFoundError) and cause.name:
            return f"The Jupyter server lacks the package {cause.name}."
    line = (str(error).strip().splitlines() or [type(error).__name__])[0]
    return line[:300].rstrip(".") + "."


def log(message):
    print(f"Atelier: {message}", file=sys.stderr, flush=True)
