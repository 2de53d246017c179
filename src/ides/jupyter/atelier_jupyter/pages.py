"""Adds the user's extensions, and the messages about what was ignored, to the pages of JupyterLab and Notebook."""

import glob
import json
import os
import sys
from importlib.util import find_spec

from jupyter_server.base.handlers import APIHandler, JupyterHandler
from jupyter_server.utils import url_path_join
from tornado import web

from . import problems
from .extensions import BELOW_PREFIX, HOW_TO_ADD, LINKS, Extensions, is_of_server
from .page_hook import add_page_hook


def add_user_extensions(change, server):
    apps = [app for apps in server.extension_manager.extension_apps.values() for app in apps]
    apps = [app for app in apps if app.has_trait("labextensions_path")]
    usual = list(dict.fromkeys(folder for app in apps for folder in app.labextensions_path))
    own = [folder for folder in usual if is_of_server(folder)]

    def folders():
        # The templates have the extension for widgets, which personal environments do not copy.
        templates = glob.glob(glob.escape(os.path.realpath(sys.prefix + "/../environments")) + "/python3*")
        of_groups = filter(None, os.environ.get("ATELIER_PACKAGES", "").split(":"))
        prefixes = [os.environ.get("ATELIER_PYTHON_PREFIX", "/nonexistent"), *environments_of_kernels(server), *of_groups, *templates]
        first, *others = [prefix + BELOW_PREFIX for prefix in prefixes]
        return first, others, [folder for folder in usual if folder not in own]

    extensions = Extensions(own, folders)

    def page_config_hook(proceed, handler, config):
        switch = handler.get_query_argument("user-extensions", None)
        if switch is not None:
            extensions.is_off = switch == "off"
        try:
            has_changed = extensions.update()
        except OSError:
            server.log.exception("Atelier cannot update the links to your extensions.")
            has_changed = False
        if has_changed:
            # Jupyter has read the extensions before it calls this hook.
            return handler.get_page_config()
        config["atelier"] = json.dumps(
            {
                "ignored": problems.messages() + extensions.problems,
                "brokenEnvironments": problems.broken_environments(),
                "extensions": sorted(extensions.links),
                "isOff": extensions.is_off,
            }
        )
        return proceed()

    class InstalledExtensions(APIHandler):
        @web.authenticated
        def get(self):
            self.finish(json.dumps([] if extensions.is_off else sorted(extensions.find()[0])))

    add_page_hook(change, server, page_config_hook)
    server.web_app.add_handlers(".*$", [(url_path_join(server.base_url, "api/atelier/extensions"), InstalledExtensions)])
    for app in apps:
        app.labextensions_path = [*own, LINKS]


def explain_missing_puller(_change, server):
    """Tells users why a link that clones a repository (src/web/git-link) does not work, instead of showing "Not found"."""

    class Missing(JupyterHandler):
        @web.authenticated
        def get(self):
            raise web.HTTPError(501, f"This link needs nbgitpuller in the Jupyter server. {HOW_TO_ADD}.")

    if not find_spec("nbgitpuller"):
        server.web_app.add_handlers(".*$", [(url_path_join(server.base_url, "git-pull"), Missing)])


def environments_of_kernels(server):
    """Yields the environment that each of Atelier's kernels names, and for other kernels that of their program."""
    for kernel in server.kernel_spec_manager.get_all_specs().values():
        spec = kernel["spec"]
        program = (spec.get("argv") or [""])[0]
        prefix = spec.get("metadata", {}).get("atelier", {}).get("prefix") or os.path.dirname(os.path.dirname(program))
        if os.path.isabs(prefix):
            yield prefix
