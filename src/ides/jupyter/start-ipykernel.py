# Starts the kernel of a session or job.
#
# An environment may lack the packages of notebooks, or may be incomplete because
# Atelier still copies them. Then they come from the template for the same version of Python. The kernel waits only for
# pip, which is copied first, so that `%pip install` works in the first cell. A file system with noexec loads no compiled
# code, so there the template's packages with such code also come from the template.
#
# ATELIER_KERNELS is the folder of the templates. ATELIER_KERNEL_STEP is set for an early kernel (early_kernel.py), and
# ATELIER_UNTRUSTED in a folder whose code must not run unasked. The first cell shows ATELIER_KERNEL_WARNING.
# ruff: noqa: E402
import sys
# Python puts the folder of this file or the working folder first, and neither must replace a module.
if not getattr(sys.flags, "safe_path", sys.flags.isolated):
    del sys.path[0]
import gc, glob, importlib.machinery, importlib.util, os, time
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

class CompiledPackages:
    """Finds these packages in the template."""
    def __init__(self, names):
        self.names = names
    def find_spec(self, name, path=None, target=None):
        return importlib.machinery.PathFinder.find_spec(name, [lent]) if name in self.names else None

if os.statvfs(sys.prefix).f_flag & os.ST_NOEXEC:
    libraries = glob.glob(glob.escape(lent) + "/*/**/*.so", recursive=True)
    sys.meta_path.insert(0, CompiledPackages({os.path.relpath(file, lent).split("/")[0] for file in libraries}))

def import_kernel():
    # Imports leave almost no garbage, so collections would only slow them down.
    thresholds = gc.get_threshold()
    gc.set_threshold(1000000)
    from ipykernel import kernelapp
    gc.set_threshold(*thresholds)
    return kernelapp

step = os.environ.pop("ATELIER_KERNEL_STEP", None)
if step:
    early = {}
    with open(os.path.dirname(__file__) + "/atelier_jupyter/await_launch.py", "rb") as file:
        exec(compile(file.read(), file.name, "exec"), early)
    early["await_launch"](int(step), import_kernel)
is_untrusted, warning = bool(os.environ.pop("ATELIER_UNTRUSTED", None)), os.environ.pop("ATELIER_KERNEL_WARNING", None)
if not is_untrusted and not warning:
    sys.exit(import_kernel().launch_new_instance())

# IPython imports modules such as storemagic from the notebook's folder. An untrusted folder counts only from the first cell on.
app = import_kernel().IPKernelApp.instance(ignore_cwd=is_untrusted)
app.initialize()
def before_first_cell(*_):
    app.shell.events.unregister("pre_run_cell", before_first_cell)
    if is_untrusted:
        app.ignore_cwd = False
        app.init_path()
    if warning:
        print("Atelier:", warning, file=sys.stderr)
app.shell.events.register("pre_run_cell", before_first_cell)
app.start()
