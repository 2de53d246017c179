/**
 * The variable with the folder of environment templates, from which Pythons without ipykernel borrow it. Only the kernel
 * itself reads the variable.
 */
export const KERNELS_VARIABLE = 'ATELIER_KERNELS'

/**
 * A Python program that starts a kernel. An environment may lack ipykernel, or may be incomplete because Atelier still
 * copies its packages. Then ipykernel comes from the template for the same version of Python. The kernel waits only for
 * pip, which is copied first, so that `%pip install` works in the first cell.
 */
export const START_KERNEL = `
import sys
if "" in sys.path: sys.path.remove("")
import glob, importlib.util, os, time
name = "python%d.%d" % sys.version_info[:2]
lent = os.path.realpath(os.path.join(os.environ.pop("${KERNELS_VARIABLE}", ""), name, "lib", name, "site-packages"))
preparing = os.path.join(sys.prefix, ".preparing")
if os.path.exists(preparing):
    sys.path.insert(0, lent)
    end = time.monotonic() + 10
    while os.path.exists(preparing) and not glob.glob(sys.prefix + "/lib/*/site-packages/pip-*") and time.monotonic() < end:
        time.sleep(0.02)
elif importlib.util.find_spec("ipykernel") is None:
    sys.path.append(lent)
from ipykernel import kernelapp
kernelapp.launch_new_instance()
`.trim()
