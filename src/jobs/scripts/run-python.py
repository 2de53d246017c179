"""Runs the submitted text on descriptor 9 as if it were the file sys.argv[1], which has changed."""


def run(main):
    import sys

    # The working directory must not hide the modules below. With PYTHONSAFEPATH, Python adds no folder.
    adds_folder = sys.path[0] == ""
    if adds_folder:
        del sys.path[0]
    import importlib.util
    import linecache
    import os
    import traceback

    del sys.argv[0], main["run"]
    path = sys.argv[0]
    if adds_folder:
        sys.path.insert(0, os.path.dirname(os.path.realpath(path)))
    with open(9, "rb") as file:
        source = file.read()
    # Without a time, the cache keeps these lines although the file has others.
    linecache.cache[path] = (len(source), None, importlib.util.decode_source(source).splitlines(True), path)

    def print_error(kind, error, frames):
        while frames and frames.tb_frame.f_code.co_filename != path:
            frames = frames.tb_next
        traceback.print_exception(kind, error, frames)

    sys.excepthook = print_error
    main.update(__file__=path, __doc__=None)
    exec(compile(source, path, "exec"), main)


run(globals())
