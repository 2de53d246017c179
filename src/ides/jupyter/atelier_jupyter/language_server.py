"""Lets python-lsp-server, which runs in Jupyter's own Python, complete names from the packages of the session."""

import os
from importlib.util import find_spec


def use_session_environment(_change, server):
    from jupyter_lsp.specs import py_lsp_server

    if find_spec("pylsp"):
        spec = py_lsp_server(None)["pylsp"]
        variables = {**spec.get("env", {}), "VIRTUAL_ENV": os.environ["ATELIER_PYTHON_PREFIX"]}
        server.config.LanguageServerManager.setdefault("language_servers", {"pylsp": {**spec, "env": variables}})
