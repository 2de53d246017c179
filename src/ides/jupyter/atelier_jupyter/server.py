"""Runs Jupyter with Atelier's changes. This module lists all of them, and is also the server extension that makes most."""

import importlib
import json
import runpy
import traceback

from . import attempts, changes

# A change is a function of this package. A change that only saves time must save 150 ms if it uses private code, and about
# 50 ms otherwise. The figures are processor time with JupyterLab 4.7, from the start to the first result of a cell.
BEFORE_START = [
    "early_kernel.start_first_kernel",  # 500 ms, which move to another processor
    "fast_start.postpone_imports",  # 1,800 ms
    "fast_start.postpone_collections",  # 80 ms
    "shortcuts.skip_yarn",  # 600 ms if Node is installed
    "shortcuts.skip_r",  # 300 ms if R is installed
    "shortcuts.skip_migration",
    "setting_files.ignore_broken_files",
    "setting_files.ignore_broken_sections",
    "setting_files.notice_failed_front_ends",
    "settings.ignore_refused_values",
]
# Jupyter loads extensions in the order of their names, so these come before its front ends.
IN_EXTENSION = [
    "shortcuts.skip_npm",  # 300 ms if npm is installed
    "shortcuts.connect_sooner",  # 60 ms of waiting, on average
    "export_formats.serve_stored_formats",  # 450 ms
    "kernel_list.refresh_kernels",
    "kernel_sockets.use_absolute_paths",
    "language_server.use_session_environment",
    "static_files.add_lasting_addresses",
    "pages.add_user_extensions",
    "pages.explain_missing_puller",
    "share_links.set_share_url",
    "page_parts.serve_parts",
    "shared_folders.share_files",
    "shared_folders.follow_links",
    "shared_folders.move_and_delete",
    "colleagues.answer_pages",
]


def run(program):
    attempts.begin()
    make(BEFORE_START)
    try:
        runpy.run_path(program, run_name="__main__")
    except (Exception, SystemExit) as error:
        if not changes.has_started and getattr(error, "code", 1):
            traceback.print_exc(limit=-1)
            attempts.start_again()
        raise


def make(names, *args):
    for name in names:
        change = changes.Change(name)
        if attempts.is_without_changes():
            change.leave_out("Jupyter has failed to start with Atelier's changes.")
            continue
        module, function = name.split(".")
        with change.attempt():
            getattr(importlib.import_module(f"{__package__}.{module}"), function)(change, *args)


def _jupyter_server_extension_points():
    return [{"module": __name__}]


def _load_jupyter_server_extension(server):
    from jupyter_server.base.handlers import APIHandler
    from tornado import web

    class LeftOut(APIHandler):
        @web.authenticated
        def get(self):
            self.finish(json.dumps(changes.left_out))

    make(IN_EXTENSION, server)
    server.io_loop.add_callback(changes.finish_start, server)
    server.web_app.add_handlers(".*$", [(server.base_url + "api/atelier/left-out", LeftOut)])
