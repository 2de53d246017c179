# Starts a kernel, with `python -c`. An environment may lack the packages of notebooks, or may be incomplete because
# Atelier still copies them. Then they come from the template for the same version of Python. The kernel waits only for
# pip, which is copied first, so that `%pip install` works in the first cell.
#
# ATELIER_KERNELS is the folder of the templates.
# ruff: noqa: E402
import sys
if "" in sys.path:
    sys.path.remove("")
import glob, importlib.util, os, time
name = "python%d.%d" % sys.version_info[:2]
lent = os.path.realpath(os.path.join(os.environ.pop("ATELIER_KERNELS", ""), name, "lib", name, "site-packages"))
preparing = os.path.join(sys.prefix, ".preparing")
if os.path.exists(preparing):
    sys.path.insert(0, lent)
    end = time.monotonic() + 10
    while os.path.exists(preparing) and not glob.glob(sys.prefix + "/lib/*/site-packages/pip-*") and time.monotonic() < end:
        time.sleep(0.02)
elif not all(map(importlib.util.find_spec, ("ipykernel", "ipywidgets", "nbformat"))):
    sys.path.append(lent)
from ipykernel import kernelapp
kernelapp.launch_new_instance()
