"""Does the slow first steps of later requests while the browser loads the scripts of its page, and the server is idle."""

import importlib

# The browser asks for the page as soon as the server answers, and that request must come first.
AFTER_SECONDS = 0.5


def prepare_threads():
    importlib.import_module("anyio._backends._asyncio")


def prepare_languages():
    from jupyterlab_server.translation_utils import get_language_packs

    get_language_packs()


def prepare_notebooks():
    import nbformat

    nbformat.validate(nbformat.v4.new_notebook())


def prepare_requests(change, server):
    def take(step, *later):
        with change.attempt():
            step()
        if later:
            server.io_loop.call_later(0.02, take, *later)

    steps = prepare_languages, prepare_threads, prepare_notebooks
    change.after_start(lambda _server: server.io_loop.call_later(AFTER_SECONDS, take, *steps))
