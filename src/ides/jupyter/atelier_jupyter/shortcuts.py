"""Answers questions for which Jupyter would start other programs or do slow work, at its start and while a page loads."""

import glob
import os
import re
import shutil
import sys


def skip_migration(change):
    """Skips the migration of settings from IPython 3, because Jupyter fails with it in a full home directory."""
    from jupyter_core.application import JupyterApp

    change.replace(JupyterApp, "migrate_config", lambda _proceed, _app: None)


def skip_yarn(change):
    """Does not ask Yarn for the package registry of builds, which users cannot make."""
    from jupyterlab import commands

    change.replace(commands, "_yarn_config", lambda _proceed, _logger: {"yarn config": {}, "npm config": {}})


def skip_npm(_change, server):
    """Names the usual folders of language servers. Otherwise jupyter_lsp starts npm to ask for its folder."""
    npm = shutil.which("npm")
    if npm:
        prefix = npm_prefix(npm)
        roots = [os.getcwd(), f"{sys.prefix}/share/jupyter/lab/staging", f"{sys.prefix}/lib", sys.prefix, f"{prefix}/lib", prefix]
        server.config.LanguageServerManager.setdefault("node_roots", roots)


def npm_prefix(npm):
    prefix = os.environ.get("npm_config_prefix") or os.environ.get("NPM_CONFIG_PREFIX")
    try:
        with open(os.path.expanduser("~/.npmrc"), encoding="utf-8") as file:
            found = re.search(r"^prefix\s*=\s*(\S.*?)\s*$", file.read(), re.MULTILINE)
            prefix = prefix or (found and found[1])
    except (OSError, ValueError):
        pass
    node = os.path.realpath(shutil.which("node") or npm)
    return os.path.expanduser(os.path.expandvars(prefix or os.path.dirname(os.path.dirname(node))))


def skip_r(change):
    """Starts R to look for its language server only if a library has that package."""
    from jupyter_lsp.specs.r_languageserver import RLanguageServer

    change.replace(RLanguageServer, "is_installed", lambda proceed, _spec, _manager: may_have_r_server() and proceed())


def may_have_r_server():
    program = os.path.realpath(shutil.which("Rscript") or "/")
    places = [os.environ.get(name, "") for name in ("R_LIBS", "R_LIBS_USER", "R_LIBS_SITE")]
    places = [place for value in places for place in value.split(":") if place]
    places += ["~/R/*-library/*", "/usr/lib/R/*library", "/usr/local/lib/R/*library"]
    places += [os.path.dirname(os.path.dirname(program)) + end for end in ("/library", "/lib/R/library")]
    return any(glob.glob(os.path.expanduser(place) + "/languageserver") for place in places)


def connect_sooner(_change, server):
    """Makes ZeroMQ try the sockets of a starting kernel every 20 to 40 ms, instead of every 100 to 200 ms."""
    import zmq

    server.kernel_manager.context.setsockopt(zmq.RECONNECT_IVL, 20)
