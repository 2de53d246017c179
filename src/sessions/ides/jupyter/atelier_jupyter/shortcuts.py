"""Answers questions for which Jupyter would start other programs or do slow work, at its start and while a page loads."""

import glob
import json
import os
import re
import shutil
import sys

from . import export_formats

# A string or a comment in JSON5.
STRING_OR_COMMENT = re.compile(r'("(?:[^"\\]|\\.)*")|//[^\n\r\u2028\u2029]*|/\*.*?\*/', re.DOTALL)


def install():
    for shortcut in (
        skip_migration,
        skip_yarn,
        skip_npm_and_r,
        skip_ipython,
        trust_own_schemas,
        parse_settings_as_json,
        connect_sooner,
        export_formats.install,
    ):
        try:
            shortcut()
        except (ImportError, AttributeError):
            # The Jupyter of a container image may lack this part.
            pass


def skip_migration():
    """Skips the migration of settings from IPython 3, which also fails in a full home directory."""
    from jupyter_core.application import JupyterApp

    JupyterApp.migrate_config = lambda self: None


def skip_yarn():
    """Does not ask Yarn for the package registry of builds, which users cannot make."""
    from jupyterlab import commands

    commands._yarn_config = lambda logger: {"yarn config": {}, "npm config": {}}


def skip_npm_and_r():
    """Finds language servers without starting npm, and starts R only if a library has its language server."""
    from jupyter_lsp.specs.r_languageserver import RLanguageServer
    from jupyter_lsp.types import LanguageServerManagerAPI

    LanguageServerManagerAPI._npm_prefix = npm_prefix
    is_installed = RLanguageServer.is_installed
    RLanguageServer.is_installed = lambda self, manager: may_have_r_server() and is_installed(self, manager)


def npm_prefix(self, npm):
    prefix = os.environ.get("npm_config_prefix") or os.environ.get("NPM_CONFIG_PREFIX")
    try:
        with open(os.path.expanduser("~/.npmrc"), encoding="utf-8") as file:
            found = re.search(r"^prefix\s*=\s*(\S.*?)\s*$", file.read(), re.MULTILINE)
            prefix = prefix or (found and found[1])
    except (OSError, ValueError):
        pass
    node = os.path.realpath(shutil.which("node") or npm)
    return os.path.expanduser(os.path.expandvars(prefix or os.path.dirname(os.path.dirname(node))))


def may_have_r_server():
    program = os.path.realpath(shutil.which("Rscript") or "/")
    places = [os.environ.get(name, "") for name in ("R_LIBS", "R_LIBS_USER", "R_LIBS_SITE")]
    places = [place for value in places for place in value.split(":") if place]
    places += ["~/R/*-library/*", "/usr/lib/R/*library", "/usr/local/lib/R/*library"]
    places += [os.path.dirname(os.path.dirname(program)) + end for end in ("/library", "/lib/R/library")]
    return any(glob.glob(os.path.expanduser(place) + "/languageserver") for place in places)


def skip_ipython():
    """Avoids the import of IPython, which Jupyter asks only for its old folders of kernels and extensions."""
    from jupyter_client.kernelspec import KernelSpecManager
    from jupyter_core.paths import jupyter_path

    ipython = os.path.expanduser(os.environ.get("IPYTHONDIR", "~/.ipython"))
    KernelSpecManager._kernel_dirs_default = lambda self: [*jupyter_path("kernels"), os.path.join(ipython, "kernels")]

    from notebook_shim.traits import NotebookAppTraits

    NotebookAppTraits.nbextensions_path = property(
        lambda self: [*self.extra_nbextensions_path, *jupyter_path("nbextensions"), os.path.join(ipython, "nbextensions")]
    )


def trust_own_schemas():
    """Does not check JupyterLab's own schemas of settings for each page, unless overrides change them."""
    from jupyterlab_server import settings_utils as utils

    get_schema, find, get_version = utils._get_schema, utils._path, utils._get_version

    def get_own_schema(folder, name, overrides, labextensions_path):
        if labextensions_path is not None or name in overrides or not folder.startswith(sys.prefix + os.sep):
            return get_schema(folder, name, overrides, labextensions_path)
        try:
            with open(find(folder, name), encoding="utf-8") as file:
                return json.load(file), get_version(folder, name)
        except (OSError, ValueError):
            return get_schema(folder, name, overrides, labextensions_path)

    utils._get_schema = get_own_schema


def parse_settings_as_json():
    """Parses the user's settings with Python's fast parser if comments are all that they use of JSON5."""
    import json5

    loads = json5.loads

    def load_quickly(text, *args, **options):
        if not args and not options and isinstance(text, str):
            try:
                return json.loads(STRING_OR_COMMENT.sub(lambda found: found[1] or " ", text))
            except ValueError:
                pass
        return loads(text, *args, **options)

    json5.loads = load_quickly


def connect_sooner():
    """Makes ZeroMQ try the sockets of a starting kernel every 20 to 40 ms, instead of every 100 to 200 ms."""
    import zmq
    from jupyter_client.connect import ConnectionFileMixin

    connect = ConnectionFileMixin._create_connected_socket

    def create_connected_socket(manager, *args, **options):
        manager.context.setsockopt(zmq.RECONNECT_IVL, 20 if manager.transport == "ipc" else 100)
        return connect(manager, *args, **options)

    ConnectionFileMixin._create_connected_socket = create_connected_socket
