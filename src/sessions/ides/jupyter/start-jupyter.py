# Runs the Jupyter server in its first argument, with `python -c`. It answers three questions itself for which the
# server would start Yarn, npm and R, which takes most of a second of processor time at each start: the package
# registry for builds of JupyterLab, which users cannot make, the folder of global npm packages, and whether R has a
# language server. It also skips the migration of settings from IPython 3, which fails in a full home directory.
#
# The package atelier_jupyter, which jupyter.sh writes into the session's folder, adds the user's extensions and ignores
# unusable settings.
# ruff: noqa: E402
import sys
# A file of the user, such as re.py, must not replace a module.
if "" in sys.path:
    sys.path.remove("")
import glob, os, re, runpy, shutil
del sys.argv[0]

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

try:
    from jupyter_core.application import JupyterApp
    JupyterApp.migrate_config = lambda self: None
    from jupyterlab import commands
    commands._yarn_config = lambda logger: {"yarn config": {}, "npm config": {}}
    from jupyter_lsp.specs.r_languageserver import RLanguageServer
    from jupyter_lsp.types import LanguageServerManagerAPI
    LanguageServerManagerAPI._npm_prefix = npm_prefix
    is_installed = RLanguageServer.is_installed
    RLanguageServer.is_installed = lambda self, manager: may_have_r_server() and is_installed(self, manager)
except ImportError:
    pass

sys.path.append(os.environ["ATELIER_DIRECTORY"] + "/python")
from atelier_jupyter import pages, setting_files
setting_files.install()
pages.install()
runpy.run_path(sys.argv[0], run_name="__main__")
