"""Gives the static files of the pages addresses that outlast the session (src/gateway/ide-files).

A folder that is as Atelier has installed it gets the address that all users share, and the node serves it. Any other
folder gets an address of this user, which changes with its files, and this server serves it.
"""

import hashlib
import json
import mimetypes
import os
import re
import sys
from urllib.parse import quote

from jupyter_server.utils import url_path_join
from tornado import web

from .page_hook import add_page_hook

BUILD = os.path.dirname(os.path.realpath(sys.prefix))
# Each load of a page lists the files. Larger folders keep the session's address.
MOST_FILES = 3000
CORE = re.compile(r"\w+_core\.([0-9a-f]+)\.js")
# Proxies limit the size of headers.
MOST_PRELOADS = 16
# Large answers whose compression saves more time than it takes. None repeats a part of its request beside a secret, which
# would let the compressed size reveal the secret (BREACH).
COMPRESSED = ("static/atelier-files/", "lab/api/settings", "lab/api/themes/", "lab/extensions/", "lsp/status")

# The folders that pages have got, by id: the path and the state of each file.
folders = {}


def add_lasting_addresses(change, server):
    def page_config_hook(proceed, handler, _config):
        config = proceed()
        offer = handler.request.headers.get("Atelier-Files", "").split()
        if offer:
            config = with_addresses(config, handler.extensionapp, server.base_url, offer)
            handler.set_header("Link", ", ".join(f"<{url}>; rel=preload; as=script" for url in first_scripts(config)))
        return config

    class Files(web.RequestHandler):
        def get(self, folder_id, name):
            if folder_id not in folders:
                # The page may be older than this process.
                with change.attempt():
                    register_all(server)
            path, files = folders.get(folder_id, ("", {}))
            content = read_unchanged(os.path.join(path, name), files[name]) if name in files else None
            if content is None:
                self.set_status(404)
                return
            self.set_header("Content-Type", mimetypes.guess_type(name)[0] or "application/octet-stream")
            self.set_header("Cache-Control", "private, max-age=31536000, immutable")
            self.write(content)

        # Like Jupyter's own static files. Its sign-in would give each request a new identity, because browsers send the
        # session's cookies only to the session's address.
        setattr(get, "__allow_unauthenticated", True)
        head = get

    def compression(request):
        is_wanted = request.path[len(server.base_url) :].startswith(COMPRESSED)
        return (web.GZipContentEncoding if is_wanted else web.OutputTransform)(request)

    add_page_hook(change, server, page_config_hook)
    server.web_app.add_handlers(".*$", [(url_path_join(server.base_url, r"static/atelier-files/(\w+)/(.+)"), Files)])
    if web.GZipContentEncoding not in server.web_app.transforms:
        server.web_app.add_transform(compression)


def with_addresses(config, app, base_url, offer):
    """Returns a copy of a page's configuration, because JupyterLab keeps the original for later pages."""
    own, *shared = offer
    index = read_index()

    def address(folder):
        folder_id = folder and register(folder, index)
        return folder_id and f"{'/ide-files' if folder_id in shared else own}/{folder_id}"

    def moved(extension):
        place = address(extension_folder(app, extension["name"]))
        # The page appends `load` to the usual address of the extension.
        up = "../" * f"{config['fullLabextensionsUrl']}/{extension['name']}".count("/")
        return {**extension, "load": f"{up}{place[1:]}/{extension['load']}"} if place else extension

    config = dict(config)
    if config["fullStaticUrl"].startswith(base_url) and len(app.static_paths) == 1:
        config["fullStaticUrl"] = address(app.static_paths[0]) or config["fullStaticUrl"]
    if config["fullLabextensionsUrl"].startswith(base_url):
        config["federated_extensions"] = [moved(each) for each in config.get("federated_extensions", [])]
    return config


def first_scripts(config):
    """Returns the scripts to load at once. The page would request its core only after each extension has arrived."""
    static = config["fullStaticUrl"]
    _, files = folders.get(static.rpartition("/")[2], ("", {}))
    core = [f"{static}/{found[0]}?v={found[1]}" for found in map(CORE.fullmatch, files) if found]
    paths = [f"{config['fullLabextensionsUrl']}/{each['name']}/{each['load']}" for each in config["federated_extensions"]]
    return [*core, *(quote(os.path.normpath(path), "/@") for path in paths if path.startswith("/"))][:MOST_PRELOADS]


def extension_folder(app, name):
    """Returns the folder from which Jupyter serves an extension; None for those that Atelier writes for each session."""
    paths = [os.path.realpath(os.path.join(root, name)) for root in app.extra_labextensions_path + app.labextensions_path]
    path = next(filter(os.path.isdir, paths), None)
    private = os.path.realpath(os.environ["ATELIER_DIRECTORY"]) + os.sep
    return None if path is None or path.startswith(private) else path


def register_all(server):
    from jupyterlab_server.config import get_federated_extensions

    index = read_index()
    apps = [app for apps in server.extension_manager.extension_apps.values() for app in apps]
    for app in [app for app in apps if app.has_trait("labextensions_path")]:
        names = get_federated_extensions(app.extra_labextensions_path + app.labextensions_path)
        for folder in filter(None, [*app.static_paths, *(extension_folder(app, name) for name in names)]):
            register(folder, index)


def read_index():
    """Returns the folders that Atelier has installed with this Jupyter, by path."""
    try:
        with open(os.path.join(BUILD, "static-files/index.json"), encoding="utf-8") as file:
            return {os.path.join(BUILD, folder["path"]): folder for folder in json.load(file)}
    except (OSError, ValueError):
        return {}


def register(folder, index):
    """Returns the id of a folder's current content; None if the folder cannot have one."""
    folder = os.path.realpath(folder)
    files = list_files(folder)
    if not files:
        return None
    installed = index.get(folder, {"files": {}})
    sizes_and_times = {name: [size, changed // 10**9] for name, (size, changed, _) in files.items()}
    if sizes_and_times == {name: entry[:2] for name, entry in installed["files"].items()}:
        folder_id = installed["id"]
    else:
        folder_id = hashlib.sha256(json.dumps([folder, files], sort_keys=True).encode()).hexdigest()[:24]
    folders[folder_id] = folder, files
    return folder_id


def list_files(folder):
    """Returns the state of each file by name; None if the list would be incomplete."""
    files, prefixes = {}, [""]
    try:
        for prefix in prefixes:
            with os.scandir(os.path.join(folder, prefix)) as entries:
                for entry in entries:
                    if entry.is_dir(follow_symlinks=False):
                        prefixes.append(f"{prefix}{entry.name}/")
                    elif entry.is_file() and len(files) < MOST_FILES:
                        files[prefix + entry.name] = state_of(entry.stat())
                    else:
                        return None
    except OSError:
        return None
    return files


def state_of(status):
    # Programs can set the time of modification, but not that of the status.
    return status.st_size, status.st_mtime_ns, status.st_ctime_ns


def read_unchanged(path, state):
    try:
        with open(path, "rb") as file:
            content = file.read()
            # Package managers change the status of an unchanged file when they link it into another environment.
            return content if state_of(os.fstat(file.fileno()))[:2] == state[:2] else None
    except OSError:
        return None
