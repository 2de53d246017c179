"""Starts Jupyter although its configuration files are broken. It never changes them."""

import json
import os
import signal
import sys
import traceback

from traitlets.config import Application, Config

from . import attempts, problems, settings

# How long a configuration file in Python may run.
LIMIT_SECONDS = 20


def ignore_broken_files(change):
    for name in ("python_config_loader_class", "json_config_loader_class"):
        loader = type("TolerantLoader", (getattr(Application, name),), {})
        change.replace(loader, "load_config", load_tolerantly)
        setattr(Application, name, loader)


def load_tolerantly(load, loader):
    """Ignores a file which fails, and the unusable settings of the others."""
    try:
        loader._find_file()
    except OSError:
        return load()
    file = loader.full_filename
    if file.startswith((sys.prefix + os.sep, os.environ["ATELIER_DIRECTORY"] + os.sep)):
        return load()
    if file not in attempts.files_read and not problems.is_ignored(file):
        attempts.files_read.append(file)
        if file.endswith(".py"):
            try_out(load, file)
    if problems.is_ignored(file):
        return Config()
    try:
        config = load()
    except (Exception, SystemExit) as error:
        problems.ignore_file(file, describe(error, file))
        return Config()
    settings.remove_unusable(config, file)
    return config


def try_out(load, file):
    """Runs the file in a child process first, because it may hang or crash."""
    child = os.fork()
    if child == 0:
        try:
            signal.alarm(LIMIT_SECONDS)
            load()
        finally:
            os._exit(0)
    status = os.waitpid(child, 0)[1]
    if os.WIFSIGNALED(status) and os.WTERMSIG(status) == signal.SIGALRM:
        problems.ignore_file(file, f"It did not finish within {LIMIT_SECONDS} seconds.")
    elif status != 0:
        problems.ignore_file(file, "It ends the process that reads it.")


def describe(error, file):
    """Returns why a file fails, with the number of the line but not its text, which may contain a secret."""
    if isinstance(error, (SyntaxError, json.JSONDecodeError)):
        return f"Line {error.lineno}: {problems.sentence(error.msg)}"
    lines = [frame.lineno for frame in traceback.extract_tb(error.__traceback__) if frame.filename == file]
    reason = "It exits." if isinstance(error, SystemExit) else problems.sentence(error)
    return f"Line {lines[-1]}: {reason}" if lines else reason


def ignore_broken_sections(change):
    """Guards Jupyter's second reader of JSON, which finds server extensions and the settings of pages."""
    from jupyter_server.config_manager import BaseJSONConfigManager

    get = BaseJSONConfigManager.get

    def get_section(proceed, self, section_name, include_root=True):
        file = self.file_name(section_name)
        try:
            if not problems.is_ignored(file):
                return proceed()
        except Exception as error:
            problems.ignore_file(file, describe(error, file))
        return get(self, section_name, include_root=False) if os.path.isfile(file) else {}

    change.replace(BaseJSONConfigManager, "get", get_section)


def notice_failed_front_ends(change):
    """Begins the next attempt if a front end fails. The server would only log that, and then run without pages."""
    from jupyter_server.extension.manager import ExtensionPackage

    def run(proceed, package, _server):
        is_front_end = package.name in ("jupyterlab", "notebook")
        try:
            return proceed()
        except Exception:
            if is_front_end:
                traceback.print_exc(limit=-1)
                attempts.start_again()
            raise

    change.replace(ExtensionPackage, "link_all_points", run)
    change.replace(ExtensionPackage, "load_all_points", run)
