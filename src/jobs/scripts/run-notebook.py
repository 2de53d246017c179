"""Executes a notebook from its first to its last cell: sys.argv[1] is its path, and sys.argv[2] that of its submitted text.

Prints the output of cells as it arrives. Writes the executed notebook as <name>.<job id>.ipynb, even if a cell fails. That
name gets the prefix sys.argv[3]. Exits with 0, or with a message on stderr and 1 or the status with which R has quit.
"""

import asyncio
import atexit
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import warnings


def fail(sentence, code=1):
    sys.stderr.write(f"atelier: {sentence}\n")
    sys.stderr.flush()
    raise SystemExit(code)


RUNTIME = os.environ.pop("ATELIER_RUNTIME")
atexit.register(shutil.rmtree, RUNTIME, ignore_errors=True)

try:
    import nbformat
    from jupyter_client.kernelspec import KernelSpec, KernelSpecManager
    from nbclient import NotebookClient
    from nbclient.exceptions import CellExecutionError, DeadKernelError
    from traitlets.config import Config
except ImportError as error:
    fail(f"This server's Jupyter cannot run notebooks: {error}")

SAVE_SECONDS = 2
# The path of a unix socket has at most 107 bytes, and ZeroMQ needs 50 of them below the runtime folder.
LONGEST_RUNTIME_DIRECTORY = 57
KERNELS = {"python": "python3", "r": "ir"}
# Remove these variables from the environment of the kernel.
START = os.environ.pop("ATELIER_START_KERNEL", "")
# ipykernel's own kernel spec has this -X option too. Without it, the debugger writes a warning into the job's output.
PYTHON_KERNEL = ["-Xfrozen_modules=off", START, "-f", "{connection_file}"]
# R takes no comments in an expression.
with open(os.environ.pop("ATELIER_START_R_KERNEL"), encoding="utf-8") as start_r:
    START_R = re.sub(r"(?m)^#.*\n", "", start_r.read()).strip()
R_KERNEL = ["--slave", "--no-init-file", "-e", START_R, "--args", "{connection_file}"]
# The kernel that the user has chosen for the job.
KERNEL = os.environ.pop("ATELIER_KERNEL", None)
# The cell that parameters.py has printed.
PARAMETERS = json.loads(os.environ.pop("ATELIER_PARAMETERS", "null"))
# The chosen versions, for all notebooks in their language.
PYTHON = os.environ.pop("ATELIER_KERNEL_PYTHON", None)
R = os.environ.pop("ATELIER_KERNEL_R", None)
# The user's environment, for notebooks that name no other kernel.
DEFAULT = os.environ.pop("ATELIER_KERNEL_DEFAULT", None)
# That environment, if it lacks ipykernel.
MISSING = os.environ.pop("ATELIER_KERNEL_MISSING", None)
# Whether that environment takes the place of the one whose kernel the notebook names.
NAMED = os.environ.pop("ATELIER_KERNEL_NAMED", None)
# The file in which jobs note their programs, and the programs behind the commands of the chosen versions.
RECORD = os.environ.pop("ATELIER_RECORD", None)
NOTE_MANIFEST = os.environ.pop("ATELIER_NOTE_MANIFEST", "")
RESULT_MARK = os.environ.pop("ATELIER_RESULT_MARK", "executed")
CHOSEN = {PYTHON: os.environ.pop("ATELIER_CHOSEN_PYTHON", None), R: os.environ.pop("ATELIER_CHOSEN_R", None)}
RESULTS_FOLDER = os.environ.pop("ATELIER_RESULTS_FOLDER", None)
RESULTS_UMASK = int(os.environ.pop("ATELIER_RESULTS_UMASK"), 8)
# "with-code" or "without-code" if the job also produces HTML.
HTML = os.environ.pop("ATELIER_HTML", None)
AFTER_RESULTS = os.environ.pop("ATELIER_AFTER_RESULTS", "")
# The file that withholds the results from the job's readers; see reader-files.sh.
EARLY_MARK = os.environ.pop("ATELIER_EARLY_MARK", None)
# IRkernel's own quit() drops the status and returns, so the notebook gets that of R back. The pause lets the output leave.
R_QUIT = """local({
  quit <- function(save = "default", status = 0, runLast = TRUE) {
    utils::flush.console()
    Sys.sleep(0.2)
    .Internal(quit(if (identical(save, "yes")) save else "no", status, runLast))
  }
  attach(list(quit = quit, q = quit), name = "atelier:job", warn.conflicts = FALSE)
})"""


class Quit(Exception):
    """A cell has ended the notebook on purpose. The status is None if the kernel does not report it."""

    def __init__(self, status):
        super().__init__()
        self.status = status


class Kernels(KernelSpecManager):
    """The kernels of this server, with the chosen Python and R versions."""

    def own(self):
        own = {}
        if PYTHON:
            own["python3"] = [PYTHON, *PYTHON_KERNEL]
        if R:
            own["ir"] = [R, *R_KERNEL]
        return own

    def get_kernel_spec(self, kernel_name):
        argv = self.own().get(kernel_name)
        if argv is None and kernel_name == "python3" and DEFAULT:
            argv = [DEFAULT, *PYTHON_KERNEL]
        if argv is None:
            spec = super().get_kernel_spec(kernel_name)
            if kernel_name == "ir" and spec.argv[0] == "R":
                spec.argv = ["R", *R_KERNEL]
            return spec
        language = "R" if kernel_name == "ir" else "python"
        return KernelSpec(argv=argv, display_name=kernel_name, language=language)

    def choose(self, notebook):
        """Returns the kernel for a notebook: the chosen one, the chosen version of its language, or the one that it names."""
        spec = notebook.metadata.get("kernelspec", {})
        told = notebook.metadata.get("language_info", {})
        language = str(spec.get("language") or told.get("name") or "python").lower()
        usual = KERNELS.get(language)
        if usual in self.own() and not KERNEL:
            return usual
        there = sorted({*self.find_kernel_specs(), *self.own()})
        # Jupyter ignores the case of these names.
        name = (KERNEL or spec.get("name") or usual or language).lower()
        # For the kernel of an environment, the job's script has entered that environment.
        if re.fullmatch(r"atelier-\d+", name) and NAMED:
            return usual
        if name in there:
            return name
        available = f"Available kernels: {', '.join(there)}"
        if KERNEL:
            fail(f"The kernel {KERNEL} is not on this server. {available}", 127)
        if usual not in there:
            fail(f"The notebook requires the kernel {name}. {available}", 126)
        if os.environ.get("ATELIER_ALLOW_FALLBACK") != "yes":
            advice = f"Choose one with --kernel. {available} (To run the job anyway, add --allow-fallback.)"
            fail(f"The notebook's kernel {name} is not available. {advice}", 126)
        show(sys.stderr, f"atelier: Warning: The notebook's kernel {name} is not available, so this job uses {usual}.\n")
        return usual


class Client(NotebookClient):
    """Prints the output of cells, and calls `on_cell` after each cell."""

    def __init__(self, notebook, kernels, on_cell, **options):
        super().__init__(notebook, **options)
        self.kernels = kernels
        self.on_cell = on_cell
        self.cell = 1
        self.stopped = False
        self.on_cell_executed = self.check_exit_request

    def create_kernel_manager(self):
        manager = super().create_kernel_manager()
        manager.kernel_spec_manager = self.kernels
        return manager

    async def async_start_new_kernel_client(self, **options):
        started = await super().async_start_new_kernel_client(**options)
        # Replace nbclient's own handler, after which pending calls to the kernel fail with unclear errors.
        loop = asyncio.get_running_loop()
        loop.add_signal_handler(signal.SIGTERM, self.stop, asyncio.current_task())
        return started

    def stop(self, execution):
        self.stopped = True
        self.shutdown_kernel = "immediate"
        kernel = self.km.provisioner.pid
        if not handles_stop(kernel):
            execution.cancel()
            return
        # The notebook's own handler has as much time as that of a script. Its cell then ends the job.
        self.on_cell(now=True)
        # In a pod, only this process gets the signal.
        if "KUBERNETES_SERVICE_HOST" in os.environ:
            os.kill(kernel, signal.SIGTERM)

    async def async_execute_cell(self, cell, cell_index, *args, **options):
        self.cell = cell_index + 1
        if cell_index == 0:
            record(self.km.kernel_spec.argv[0], self.nb.metadata.get("language_info", {}))
            if self.is_r():
                self.kc.execute(R_QUIT, silent=True, store_history=False)
        try:
            done = await super().async_execute_cell(cell, cell_index, *args, **options)
        except CellExecutionError as error:
            if is_clean_exit(error.ename, error.evalue):
                raise Quit(0) from None
            raise
        except DeadKernelError:
            status = await self.km.provisioner.poll()
            if self.is_r() and status in range(128) and not self.stopped:
                raise Quit(status) from None
            raise
        if self.stopped:
            raise Quit(None)
        self.on_cell()
        return done

    def is_r(self):
        return self.nb.metadata.get("language_info", {}).get("name") == "R"

    def check_exit_request(self, execute_reply, **_):
        """Ends the notebook after IPython's exit(), whose argument arrives as `keepkernel`, and after IRkernel's own quit()."""
        for payload in execute_reply["content"].get("payload") or []:
            if payload.get("source") == "ask_exit":
                raise Quit(None if self.is_r() else int(bool(payload.get("keepkernel"))))

    def process_message(self, msg, cell, cell_index):
        content = msg["content"]
        kind = msg["msg_type"]
        if kind == "stream":
            show(sys.stderr if content["name"] == "stderr" else sys.stdout, content["text"])
        elif kind in ("execute_result", "display_data"):
            text = content["data"].get("text/plain")
            if text:
                show(sys.stdout, ("".join(text) if isinstance(text, list) else text) + "\n")
        elif kind == "error" and not is_clean_exit(content["ename"], content["evalue"]):
            show(sys.stderr, "\n".join(content["traceback"]) + "\n")
        return super().process_message(msg, cell, cell_index)


def handles_stop(pid):
    """Returns whether a process has a handler for SIGTERM."""
    with contextlib.suppress(OSError), open(f"/proc/{pid}/status") as status:
        caught = next(line.split()[1] for line in status if line.startswith("SigCgt:"))
        return bool(int(caught, 16) >> (signal.SIGTERM - 1) & 1)
    return False


def is_clean_exit(name, value):
    return name == "SystemExit" and value in ("", "0")


def record(command, language):
    """Notes the program of the kernel for the job's page, in the form of used-programs.sh."""
    title = {"python": "Python", "r": "R"}.get(str(language.get("name")).lower())
    if not RECORD or title is None:
        return
    # Jupyter runs its own Python for these commands.
    program = sys.executable if command in ("python", "python3") else CHOSEN.get(command) or shutil.which(command)
    with contextlib.suppress(OSError), open(RECORD, "a", encoding="utf-8", errors="replace") as file:
        file.write(f"{os.environ['ATELIER_WORKBENCH_JOB_ID']} {title} {language.get('version')} at {program}\n")
    # Other commands, such as "uv run", would not list the packages of the kernel.
    if title == "Python" and os.path.basename(program or "").startswith("python"):
        note = ["/bin/sh", NOTE_MANIFEST, RECORD, os.environ["ATELIER_WORKBENCH_JOB_ID"], "python", program]
        subprocess.run(note, stdin=subprocess.DEVNULL, capture_output=True, check=False, env={**os.environ, "ATELIER_RUNTIME": RUNTIME})


def show(stream, text):
    stream.write(text)
    stream.flush()


def stem_of(path):
    return re.sub(r"\.ipynb$", "", os.path.basename(path))


@contextlib.contextmanager
def umask(mask):
    earlier = os.umask(mask)
    try:
        yield
    finally:
        os.umask(earlier)


def target_of(path, prefix):
    """Returns the path of the executed notebook, and the umask of the results."""
    name = f"{prefix}{stem_of(path)}.{RESULT_MARK}.ipynb"
    target = os.path.join(RESULTS_FOLDER or os.path.dirname(path), name)
    if os.access(os.path.dirname(target) or ".", os.W_OK):
        return target, RESULTS_UMASK
    here = os.path.join(os.path.expanduser("~"), os.path.basename(target))
    sys.stderr.write(f"atelier: Note: You cannot write to the folder of the notebook. The executed notebook is {here}\n")
    return here, 0o077


def saver(notebook, target, mask):
    """Returns a function that saves the executed cells atomically, with a minimum interval unless `now` is set."""
    saved = -SAVE_SECONDS

    def save(now=False):
        nonlocal saved
        if not now and time.monotonic() - saved < SAVE_SECONDS:
            return
        with umask(mask):
            nbformat.write(notebook, f"{target}.new")
        os.replace(f"{target}.new", target)
        saved = time.monotonic()

    return save


def config_of():
    directory = os.environ.get("ATELIER_DIRECTORY", "")
    if not directory:
        return Config()
    if len(os.fsencode(directory)) > LONGEST_RUNTIME_DIRECTORY:
        # A descriptor of this process gives the folder a short path.
        directory = f"/proc/{os.getpid()}/fd/{os.open(directory, os.O_RDONLY)}"
    # Only this account can access sockets in this folder, while every account can connect to TCP ports.
    os.environ["JUPYTER_RUNTIME_DIR"] = directory
    # Without `ip`, the sockets would be in the working directory, which other jobs share.
    return Config({"KernelManager": {"transport": "ipc", "ip": f"{directory}/kernel"}})


def read(path, text):
    try:
        # Some editors on Windows put a byte-order mark before the text.
        with open(text, encoding="utf-8-sig") as file:
            return nbformat.read(file, as_version=4)
    except Exception as error:
        fail(f"{path} is not a valid notebook: {error}")


def inject(notebook, source):
    """Puts a cell after that with the defaults, as papermill does. It replaces the cell of an earlier run."""
    cell = nbformat.v4.new_code_cell(source, metadata={"tags": ["injected-parameters"]})
    if notebook.nbformat_minor < 5:
        cell.pop("id", None)
    cells = [each for each in notebook.cells if "injected-parameters" not in each.metadata.get("tags", [])]
    after = next(at for at, each in enumerate(cells, 1) if "parameters" in each.metadata.get("tags", []))
    notebook.cells = [*cells[:after], cell, *cells[after:]]


def write_html(notebook, path, target, mask):
    """Writes the page that `jupyter nbconvert --to html --embed-images` makes, and returns its path."""
    page = re.sub(r"ipynb$", "html", target)
    hides = HTML == "without-code"
    try:
        from nbconvert import HTMLExporter

        exporter = HTMLExporter(embed_images=True, exclude_input=hides, exclude_input_prompt=hides, exclude_output_prompt=hides)
        about = {"name": stem_of(path), "path": os.path.dirname(path)}
        html, _ = exporter.from_notebook_node(notebook, resources={"metadata": about})
    except Exception as error:
        fail(f"nbconvert cannot make HTML of the executed notebook: {error}")
    try:
        with umask(mask), open(f"{page}.new", "w", encoding="utf-8", errors="replace") as file:
            file.write(html)
        os.replace(f"{page}.new", page)
    finally:
        with contextlib.suppress(OSError):
            os.remove(f"{page}.new")
    warn_of_blank_figures(notebook)
    show(sys.stderr, f"atelier: The HTML is {page}\n")
    return page


def warn_of_blank_figures(notebook):
    """Warns of figures that only an extension of JupyterLab can draw. nbconvert leaves them out without a word."""
    for number, cell in enumerate(notebook.cells, 1):
        for output in cell.get("outputs", []):
            kinds = [kind for kind in output.get("data", {}) if kind != "text/plain"]
            if kinds and all(re.match(r"application/vnd\.(?!jupyter\.)", kind) for kind in kinds):
                advice = ' Set plotly.io.renderers.default = "notebook".' if "plotly" in kinds[0] else ""
                show(sys.stderr, f"atelier: Warning: The HTML lacks the figure of cell {number}, which is {kinds[0]}.{advice}\n")
                return


def end_early(cell):
    if EARLY_MARK:
        os.makedirs(os.path.dirname(EARLY_MARK), exist_ok=True)
        open(EARLY_MARK, "w").close()
    mail = " Its readers get no mail." if EARLY_MARK else ""
    show(sys.stderr, f"atelier: Cell {cell} ended the notebook early, with success.{mail}\n")


def run_cells(client):
    """Returns whether all cells have run. Exits if the notebook has failed."""
    try:
        asyncio.run(client.async_execute())
    except (Exception, asyncio.CancelledError) as error:
        if client.stopped:
            fail(f"The notebook was stopped at cell {client.cell}.", 128 + signal.SIGTERM)
        if isinstance(error, Quit):
            if error.status == 0:
                end_early(client.cell)
                return False
            how = "an unknown status" if error.status is None else f"status {error.status}"
            fail(f"Cell {client.cell} quit with {how}. The cells after it were not run.", error.status or 1)
        if isinstance(error, CellExecutionError):
            fail(f"Cell {client.cell} failed. The cells after it were not run.")
        if isinstance(error, DeadKernelError):
            fail(f"The kernel died at cell {client.cell}.")
        fail(f"The kernel failed: {error or type(error).__name__}")
    finally:
        if client.km is None:
            # When stopped early, nbclient leaves this handler registered, and it fails without a kernel.
            atexit.unregister(client._cleanup_kernel)
        client.on_cell(now=True)
    return True


def execute(path, text, prefix):
    notebook = read(path, text)
    if PARAMETERS:
        inject(notebook, PARAMETERS)
    config = config_of()
    kernels = Kernels(config=config)
    kernel_name = kernels.choose(notebook)
    if kernel_name == "python3" and MISSING:
        advice = "The dialog for a new job offers to add it."
        if "ATELIER_IMAGE_LIBRARIES" in os.environ:
            advice = "To add it, run in a session with this image: pip install ipykernel"
        fail(f"The environment {MISSING} has no ipykernel. {advice}")
    target, mask = target_of(path, prefix)
    os.environ["ATELIER_RESULT"] = re.sub(r"\.ipynb$", "", target)
    client = Client(
        notebook,
        kernels,
        saver(notebook, target, mask),
        kernel_name=kernel_name,
        timeout=None,
        coalesce_streams=True,
        config=config,
        resources={"metadata": {"path": os.getcwd()}},
    )
    outcome, results = "incomplete", [target]
    try:
        if run_cells(client):
            if HTML:
                results.append(write_html(notebook, path, target, mask))
            outcome = "complete"
    finally:
        variables = {**os.environ, "ATELIER_RUNTIME": RUNTIME}
        subprocess.run(["/bin/sh", AFTER_RESULTS, outcome, *results], env=variables, check=False)


if __name__ == "__main__":
    warnings.simplefilter("ignore")
    for stream in (sys.stdout, sys.stderr):
        stream.reconfigure(encoding="utf-8", errors="replace")
    try:
        execute(*sys.argv[1:])
    except OSError as error:
        fail(f"{error}")
