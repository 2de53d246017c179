# Prints the settings of JupyterLab's own plugins, as its code returns them without Atelier.
import json
import os
import sys

from jupyterlab_server.settings_utils import get_settings

app = os.path.join(sys.prefix, "share/jupyter/lab")
found, _warnings = get_settings(f"{app}/settings", f"{app}/schemas", os.path.expanduser("~/.jupyter/lab/user-settings"))
print(json.dumps(found["settings"]))
