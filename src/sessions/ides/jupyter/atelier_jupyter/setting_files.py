"""Starts Jupyter although its configuration files are broken. It never changes them."""

import json
import os
import signal
import sys
import traceback

from traitlets.config import Application, Config
from traitlets.config.loader import JSONFileConfigLoader, PyFileConfigLoader

from . import problems, settings

# How long a configuration file in Python may run.
LIMIT_SECONDS = 20
# Passes two things to the next process: the remaining attempts, each a list of files to leave out, and the broken files.
ATTEMPTS = "ATELIER_JUPYTER_ATTEMPTS"

_read = []


class Tolerant:
    """A loader that ignores a file which fails, and the unusable settings of the others."""

    def load_config(self):
        try:
            self._find_file()
        except OSError:
            return super().load_config()
        file = self.full_filename
        if file.startswith((sys.prefix + os.sep, os.environ["ATELIER_DIRECTORY"] + os.sep)):
            return super().load_config()
        if file not in _read and not problems.is_ignored(file):
            _read.append(file)
            self.try_out()
        if problems.is_ignored(file):
            return Config()
        try:
            config = super().load_config()
            settings.remove_unusable(config, file)
            return config
        except (Exception, SystemExit) as error:
            problems.ignore_file(file, describe(error, file))
            return Config()

    def try_out(self):
        pass


class JsonLoader(Tolerant, JSONFileConfigLoader):
    pass


class PythonLoader(Tolerant, PyFileConfigLoader):
    def try_out(self):
        """Runs the file in a child process first, because it may hang or crash."""
        child = os.fork()
        if child == 0:
            try:
                signal.alarm(LIMIT_SECONDS)
                PyFileConfigLoader(self.full_filename, self.path).load_config()
            finally:
                os._exit(0)
        status = os.waitpid(child, 0)[1]
        if os.WIFSIGNALED(status) and os.WTERMSIG(status) == signal.SIGALRM:
            problems.ignore_file(self.full_filename, f"It did not finish within {LIMIT_SECONDS} seconds.")
        elif status != 0:
            problems.ignore_file(self.full_filename, "It ends the process that reads it.")


def describe(error, file):
    """Returns why a file fails, with the number of the line but not its text, which may contain a secret."""
    if isinstance(error, (SyntaxError, json.JSONDecodeError)):
        return f"Line {error.lineno}: {problems.sentence(error.msg)}"
    lines = [frame.lineno for frame in traceback.extract_tb(error.__traceback__) if frame.filename == file]
    reason = "It exits." if isinstance(error, SystemExit) else problems.sentence(error)
    return f"Line {lines[-1]}: {reason}" if lines else reason


def install():
    Application.python_config_loader_class = PythonLoader
    Application.json_config_loader_class = JsonLoader
    settings.ignore_refused_values()
    guard_sections()
    guard_start()


def guard_sections():
    """Guards Jupyter's second reader of JSON, which finds server extensions and the settings of pages."""
    from jupyter_server.config_manager import BaseJSONConfigManager

    get = BaseJSONConfigManager.get

    def get_section(self, name, *args, **options):
        file = self.file_name(name)
        try:
            if not problems.is_ignored(file):
                return get(self, name, *args, **options)
        except Exception as error:
            problems.ignore_file(file, describe(error, file))
        return get(self, name, include_root=False) if os.path.isfile(file) else {}

    BaseJSONConfigManager.get = get_section


def guard_start():
    """If Jupyter fails nevertheless, starts it again without each of the files in turn, and then without all."""
    from jupyter_server.extension.manager import ExtensionPackage
    from jupyter_server.serverapp import ServerApp

    attempts, broken = json.loads(os.environ.pop(ATTEMPTS, "[null, {}]"))
    for file, reason in broken.items():
        problems.ignore_file(file, reason)
    for file in attempts[0] if attempts else []:
        problems.ignore_file(file, "Jupyter does not start with it. The log of the session has the error.")
    failures = []

    def noting_failures(method):
        # The server only logs that a front end has failed, and then runs without pages.
        def run(package, server):
            try:
                return method(package, server)
            except Exception as error:
                if package.name in ("jupyterlab", "notebook"):
                    failures.append(error)
                raise

        return run

    def start_again():
        files = [file for file in _read if not problems.is_ignored(file)]
        each = [[file] for file in reversed(files)]
        remaining = attempts[1:] if attempts else each + [files] if len(files) > 1 else each
        if remaining:
            problems.log(f"Jupyter has failed. Trying without {', '.join(map(problems.short, remaining[0]))}.")
            with open("/proc/self/cmdline", "rb") as file:
                command = file.read().split(b"\0")[:-1]
            state = [remaining, broken if attempts else problems.ignored_files()]
            os.execve(command[0], command, {**os.environ, ATTEMPTS: json.dumps(state)})

    initialize = ServerApp.initialize

    def initialize_server(server, *args, **options):
        try:
            initialize(server, *args, **options)
        except (Exception, SystemExit):
            traceback.print_exc(limit=-1)
            start_again()
            raise
        if failures:
            start_again()

    ExtensionPackage.link_all_points = noting_failures(ExtensionPackage.link_all_points)
    ExtensionPackage.load_all_points = noting_failures(ExtensionPackage.load_all_points)
    ServerApp.initialize = initialize_server
