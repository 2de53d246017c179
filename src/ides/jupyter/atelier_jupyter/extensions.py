"""Serves the front-end extensions of all of the user's environments.

JupyterLab fixes its folders of extensions at its start. So it gets a private folder with one link for each usable
extension, and each load of a page updates the links.
"""

import contextlib
import glob
import json
import os
import re
import sys
from collections import namedtuple
from importlib.util import find_spec

from . import problems

LINKS = os.path.join(os.environ["ATELIER_DIRECTORY"], "extensions")
BELOW_PREFIX = "/share/jupyter/labextensions"

# The modules that extensions need in the server, if their package.json names none or another one.
SERVER_MODULES = {
    "@jupyter-lsp/jupyterlab-lsp": "jupyter_lsp",
    "@jupyter/collaboration-extension": "jupyter_server_ydoc",
    "@jupyter/docprovider-extension": "jupyter_server_ydoc",
}

HOW_TO_ADD = "An administrator can add the package to ides.jupyter_packages"

Extension = namedtuple("Extension", "name version path")


class Extensions:
    """The extensions that the pages load besides those of the server."""

    def __init__(self, own, folders):
        """`own` are the server's folders. `folders` returns the others: that of the session's environment, those of other
        environments, and those for all of the user's sessions.
        """
        self.own = own
        self.folders = folders
        self.links = {}
        self.problems = []
        self.is_off = False

    def find(self):
        """Returns the extensions to load by name, and messages about the unusable ones."""
        own = {name for folder in self.own for name in names_in(folder)}
        first, others, general = self.folders()
        chosen, unusable = {}, {}
        for folder in dict.fromkeys([*(each for each in others if each != first), *general, first]):
            for name in names_in(folder):
                if name in own:
                    continue
                path = os.path.join(folder, name)
                try:
                    found = read(name, path)
                except Exception as error:
                    # The sessions of another project report its problems.
                    if folder == first or folder in general:
                        place = problems.short(folder.replace(BELOW_PREFIX, ""))
                        unusable[name] = f"Ignored the extension {name} in {place}: {problems.sentence(error)}"
                    continue
                # A page can load only one version.
                if folder == first or name not in chosen or found.version > chosen[name].version:
                    chosen[name] = found
        return chosen, [message for name, message in unusable.items() if name not in chosen]

    def update(self):
        """Updates the links, and returns whether they have changed."""
        chosen, messages = ({}, []) if self.is_off else self.find()
        for message in messages:
            if message not in self.problems:
                problems.log(message)
        self.problems = messages
        wanted = {name: found.path for name, found in chosen.items()}
        if wanted == self.links:
            return False
        for name in [name for name in self.links if self.links[name] != wanted.get(name)]:
            os.unlink(os.path.join(LINKS, name))
            del self.links[name]
        for name in wanted.keys() - self.links.keys():
            link = os.path.join(LINKS, name)
            os.makedirs(os.path.dirname(link), exist_ok=True)
            os.symlink(wanted[name], link)
            self.links[name] = wanted[name]
        return True


def names_in(folder):
    files = [glob.glob(f"{glob.escape(folder)}/{pattern}/package.json") for pattern in ("[!@]*", "@*/*")]
    return [os.path.relpath(os.path.dirname(file), folder) for file in sum(files, [])]


def read(name, path):
    """Returns the extension in `path`. Raises the reason if it cannot work, or would make the server's pages fail."""
    package = read_json(path, "package.json")
    try:
        about = package["jupyterlab"]
        version = [int(part) for part in re.findall(r"\d+", package["version"])[:3]]
        is_complete = package["name"] == name and os.path.isfile(os.path.join(path, about["_build"]["load"]))
    except (KeyError, TypeError):
        is_complete = False
    if not is_complete:
        raise ValueError("It is incomplete. Install it again")
    installed = read_json(path, "install.json") if os.path.exists(os.path.join(path, "install.json")) else {}
    named = SERVER_MODULES.get(name) or about.get("discovery", {}).get("server", {}).get("base", {}).get("name")
    for module in [named] if named else enabled_modules(path, installed.get("packageName", name)):
        if not find_spec(module.replace("-", "_").split(".")[0]):
            raise ValueError(f"It needs {module} in the Jupyter server. {HOW_TO_ADD}")
    for schema in glob.glob(f"{glob.escape(path)}/schemas/**/*.json", recursive=True):
        read_json(path, os.path.relpath(schema, path))
    return Extension(name, version, path)


def enabled_modules(path, package):
    """Returns the server extensions that a package enables in the environment of its front-end extension at `path`."""
    folder = path.rpartition(BELOW_PREFIX)[0] + "/etc/jupyter/jupyter_server_config.d"
    for name in (package.replace("-", "_"), package.replace("_", "-")):
        with contextlib.suppress(ValueError, LookupError):
            enabled = read_json(folder, f"{name}.json")["ServerApp"]["jpserver_extensions"]
            return [module for module in enabled if enabled[module]]
    return []


def read_json(folder, name):
    try:
        with open(os.path.join(folder, name), encoding="utf-8") as file:
            return json.load(file)
    except (OSError, ValueError) as error:
        raise ValueError(f"Its {name} is damaged. Install it again") from error


def is_of_server(folder):
    """Returns whether a folder of extensions belongs to the installed Jupyter or to Atelier."""
    return folder.startswith((sys.prefix + os.sep, os.environ["ATELIER_DIRECTORY"] + os.sep))
