"""Runs in the Python of an early kernel (early_kernel.py), which may be older than that of the server."""

import json
import os
import site
import sys


def await_launch(descriptor, import_kernel):
    """Imports the kernel's modules, and returns in the folder of the first notebook. Exits if no notebook needs it."""
    if may_depend_on_notebook():
        sys.exit()
    places = [*sys.path, site.getusersitepackages(), sys.prefix, os.path.join(sys.prefix, "pyvenv.cfg"), sys.executable]
    before = [changed_at(place) for place in places]
    import_kernel()
    import_debugger()
    with open(descriptor, encoding="utf-8") as pipe:
        launch = pipe.read()
    if not launch:
        os._exit(0)
    folder, variables = json.loads(launch)
    os.chdir(folder)
    apply(variables, os.environ)
    if [changed_at(place) for place in places] != before:
        start_again(variables)


def import_debugger():
    """Imports the debugger, as ipykernel would at its launch. Its warning about frozen modules is not for the session's log."""
    log = os.dup(2)
    with open(os.devnull, "w") as nowhere:
        os.dup2(nowhere.fileno(), 2)
    try:
        __import__("ipykernel.debugger")
    except Exception:
        pass
    sys.stderr.flush()
    os.dup2(log, 2)
    os.close(log)


def may_depend_on_notebook():
    """Returns whether the start of this Python could have had another result in the folder of the notebook."""
    paths = os.environ["PYTHONPATH"].split(":") if os.environ.get("PYTHONPATH") else []
    hooks = [getattr(sys.modules.get(name), "__file__", None) for name in ("sitecustomize", "usercustomize")]
    # Debian has a sitecustomize in the standard library.
    own_hooks = [file for file in hooks if file and os.path.dirname(file) != os.path.dirname(os.__file__)]
    return bool(own_hooks) or not all(map(os.path.isabs, paths))


def changed_at(path):
    try:
        return os.stat(path).st_mtime_ns
    except OSError:
        return None


def apply(variables, environment):
    for name, value in variables.items():
        if value is None:
            environment.pop(name, None)
        else:
            environment[name] = value


def start_again(variables):
    """Starts this kernel as a new Python, because packages have changed since their import."""
    with open("/proc/self/cmdline", "rb") as file:
        command = file.read().split(b"\0")[:-1]
    with open("/proc/self/environ", "rb") as file:
        environment = dict(os.fsdecode(entry).partition("=")[::2] for entry in file.read().split(b"\0")[:-1])
    apply({**variables, "ATELIER_KERNEL_STEP": None}, environment)
    os.execve(command[0], command, environment)
