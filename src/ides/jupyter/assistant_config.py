# A part of each session's jupyter_server_config.py. The tools of jupyter-ai listen on port 3001, so the assistant of a second
# session would work in the first one. Port 0 does not help, because the assistant reads the port from this setting.
import importlib.util
import socket

if importlib.util.find_spec("jupyter_server_mcp") is not None:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        globals()["c"].MCPExtensionApp.mcp_port = probe.getsockname()[1]
