# The module `pip` of environments that have none. It replaces itself with the real pip: that of this Python if there is one,
# else that of the template of personal environments, else the one that comes with Python.
# ruff: noqa: E402
import os, sys
here = os.path.dirname(os.path.abspath(__file__))
if __name__ == "__main__" and sys.path[0] in ("", os.getcwd()):
    del sys.path[0]
import glob, importlib, importlib.machinery, importlib.util, re, runpy

def complete_environment():
    """Copies the template into a personal environment that a job has only begun, before pip changes it."""
    import fcntl, subprocess
    library = "lib/python%d.%d/site-packages" % sys.version_info[:2]
    mark = os.path.join(sys.prefix, ".preparing")
    try:
        file = open(mark, "r+")
    except OSError:
        return
    with file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX)
        except OSError:
            pass
        if os.path.exists(mark):
            template = os.path.join(here, ".templates", library.split("/")[1], library, ".")
            subprocess.run(["cp", "-R", "-p", "--remove-destination", template, os.path.join(sys.prefix, library)], check=True)
            os.remove(mark)
            importlib.invalidate_caches()

def places():
    yield [path for path in sys.path if os.path.abspath(path) != here]
    for metadata in glob.glob(glob.escape(here) + "/.templates/*/lib/*/site-packages/pip-*/METADATA"):
        with open(metadata, encoding="utf-8") as file:
            oldest = re.search(r"^Requires-Python: >=3\.(\d+)", file.read(), re.MULTILINE)
        if oldest is None or sys.version_info >= (3, int(oldest.group(1))):
            yield [os.path.realpath(os.path.dirname(os.path.dirname(metadata)))]
    yield glob.glob(glob.escape(os.path.dirname(os.__file__)) + "/ensurepip/_bundled/pip-*.whl")

def load():
    for paths in places():
        spec = importlib.machinery.PathFinder.find_spec("pip", paths)
        if spec is not None and spec.origin is not None:
            sys.modules["pip"] = importlib.util.module_from_spec(spec)
            exec(spec.loader.get_code("pip"), sys.modules["pip"].__dict__)
            return
    raise ModuleNotFoundError("There is no pip for " + sys.executable + ". Use `uv pip` instead.", name="pip")

complete_environment()
load()
if __name__ == "__main__":
    runpy.run_module("pip", run_name="__main__", alter_sys=True)
