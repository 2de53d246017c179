"""Makes "Copy Shareable Link" lead to the visitor's own session. src/web/file-link reads these links."""

import os
from pathlib import Path
from typing import Any
from urllib.parse import quote


def set_share_url(_change: object, server: Any) -> None:
    """Jupyter appends `lab/tree/` and a path below its root, so the address must name any root other than the home."""
    root = server.root_dir
    is_home = Path(root).resolve() == Path.home().resolve()
    # The name "-" ends the root.
    names = ["%2D" if name == "-" else quote(os.fsencode(name)) for name in Path(root).parts[1:]]
    prefix = "" if is_home else "/".join(["in", *names, "-/"])
    server.web_app.settings.setdefault("page_config_data", {})["shareUrl"] = f"/user-redirect/{prefix}"
