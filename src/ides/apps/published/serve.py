"""Serves a published app of Dash, Gradio, Shiny or Streamlit. The arguments are the framework, the file, and `true` for
the first start of a version.

The file runs as with `python app.py`. Only the address that it names, its debugger and its public link do not apply,
because each would let people in whom the owner has not named.
"""

from __future__ import annotations

import importlib
import os
import runpy
import sys
from typing import Any, NoReturn

SOCKET = os.environ["ATELIER_SOCKET"]


def run_file(path: str, kind: type) -> Any:
    """Runs the file. Returns its app if the file does not start that itself."""
    sys.argv = [path]
    apps = [value for value in runpy.run_path(path, run_name="__main__").values() if isinstance(value, kind)]
    if not apps:
        sys.exit(f"atelier: {os.path.basename(path)} starts no app, and has no variable of the class {kind.__name__}.")
    return apps[-1]


def serve_dash(path: str) -> None:
    dash = importlib.import_module("dash")

    def run(app: Any, *_args: Any, **_options: Any) -> NoReturn:
        app.server.run(host=f"unix://{SOCKET}", debug=False, threaded=True)
        sys.exit()

    dash.Dash.run = dash.Dash.run_server = run
    run(run_file(path, dash.Dash))


def serve_gradio(path: str) -> None:
    os.environ.setdefault("GRADIO_ANALYTICS_ENABLED", "False")
    os.environ.setdefault("GRADIO_EXAMPLES_CACHE", os.path.join(os.environ["ATELIER_DIRECTORY"], "examples"))
    gradio = importlib.import_module("gradio")
    launch = gradio.Blocks.launch
    fixed = {
        "server_name": "127.0.0.1",
        "server_port": int(os.environ["ATELIER_PORT"]),
        "share": False,
        "inbrowser": False,
    }

    def launch_here(app: Any, *args: Any, **options: Any) -> NoReturn:
        launch(app, *args, **{**options, **fixed, "prevent_thread_lock": False})
        sys.exit()

    gradio.Blocks.launch = launch_here
    launch_here(run_file(path, gradio.Blocks))


def serve_shiny(path: str) -> None:
    importlib.import_module("shiny").run_app(path, uds=SOCKET, dev_mode=False)


def serve_streamlit(path: str) -> None:
    streamlit = importlib.import_module("streamlit")
    bootstrap = importlib.import_module("streamlit.web.bootstrap")
    options = {
        "server_headless": True,
        "server_baseUrlPath": "",
        "server_fileWatcherType": "none",
        "server_scriptHealthCheckEnabled": sys.argv[3] == "true",
        "browser_gatherUsageStats": False,
        "client_toolbarMode": "viewer",
    }
    sys.argv = [path]
    # The command of versions with the class App cannot listen on a socket.
    if hasattr(streamlit, "App"):
        bootstrap.load_config_options(options)
        limit = streamlit.get_option("server.maxMessageSize") * 2**20
        importlib.import_module("uvicorn").run(streamlit.App(path), uds=SOCKET, ws_max_size=limit, access_log=False)
    else:
        options["server_address"] = f"unix://{SOCKET}"
        bootstrap.load_config_options(options)
        bootstrap.run(path, False, [], options)


if __name__ == "__main__":
    framework, file = sys.argv[1], os.path.abspath(sys.argv[2])
    sys.path[0] = os.path.dirname(file)
    servers = {"dash": serve_dash, "gradio": serve_gradio, "shiny-python": serve_shiny, "streamlit": serve_streamlit}
    servers[framework](file)
