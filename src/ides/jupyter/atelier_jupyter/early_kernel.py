"""Starts the Python of the session's first kernel beside the server, so that its imports are done when a notebook needs it.

That process only imports ipykernel and waits (await_launch.py). It reads no startup files of IPython, and the server does
not list it. It becomes the first kernel if a normal start would have the same command and variables. Otherwise it ends.
"""

import contextlib
import json
import os
import resource
import signal
import subprocess
import uuid

# How long the process waits for a notebook. It holds about 60 MB.
WAIT_SECONDS = 120
# Tells kernel.sh what to do: `compare`, or the number of the descriptor on which the process waits.
STEP = "ATELIER_KERNEL_STEP"
# The variables that depend on the notebook. The process gets them at its launch.
OF_NOTEBOOK = ("JPY_SESSION_NAME", "PWD", "OLDPWD")


class EarlyKernel:
    def __init__(self, folder):
        """Starts the default kernel as for a notebook in `folder`. Raises OSError if the session has no such kernel."""
        directory = os.environ["ATELIER_DIRECTORY"]
        with open(os.path.join(directory, "share/jupyter/kernels/python3/kernel.json"), encoding="utf-8") as file:
            words = json.load(file)["argv"]
        # The id is chosen now, so that the list of processes shows the kernel's connection file as usual.
        self.id = str(uuid.uuid4())
        connection_file = os.path.realpath(os.path.join(directory, f"kernel-{self.id}.json"))
        self.command = [connection_file if word == "{connection_file}" else word for word in words]
        reader, self.pipe = os.pipe()
        variables = {"JPY_PARENT_PID": str(os.getpid()), "JPY_SESSION_NAME": folder + "/", STEP: str(reader)}
        # The same options as jupyter_client's.
        self.process = subprocess.Popen(
            self.command,
            cwd=folder,
            env={**os.environ, **variables},
            stdin=subprocess.PIPE,
            pass_fds=[reader],
            start_new_session=True,
        )
        self.process.stdin.close()
        os.close(reader)

    def launch(self, command, cwd=None, env=None, **others):
        """Returns the process as the kernel for these arguments of `launch_kernel`. If it does not fit, ends it."""
        with contextlib.suppress(OSError, subprocess.SubprocessError):
            if command == self.command and not others:
                asked = {**(env or os.environ), "JPY_PARENT_PID": str(os.getpid()), STEP: "compare"}
                python, _, listed = subprocess.check_output(command, cwd=cwd, env=asked, timeout=1).partition(b"\0")
                wanted = parse_variables(listed)
                if self.fits(python, wanted):
                    variables = {name: wanted.get(name) for name in OF_NOTEBOOK}
                    os.write(self.pipe, json.dumps([os.fspath(cwd or os.getcwd()), variables]).encode())
                    os.close(self.pipe)
                    return self.process
        self.end()
        return None

    def fits(self, python, variables):
        pid = self.process.pid
        # The server raises this limit during its start.
        resource.prlimit(pid, resource.RLIMIT_NOFILE, resource.getrlimit(resource.RLIMIT_NOFILE))
        return (
            read(pid, "cmdline").startswith(python + b"\0")
            and fixed(parse_variables(read(pid, "environ"))) == fixed(variables)
            and inherited(pid) == inherited(os.getpid())
        )

    def end(self):
        os.close(self.pipe)
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(1)


def read(pid, name):
    with open(f"/proc/{pid}/{name}", "rb") as file:
        return file.read()


def inherited(pid):
    """Returns what else a kernel inherits from the server, whose configuration files may change it."""
    status = [line for line in read(pid, "status").splitlines() if line.startswith((b"Umask:", b"Cpus_allowed:"))]
    return status, read(pid, "limits"), os.getpriority(os.PRIO_PROCESS, pid)


def parse_variables(listed):
    return dict(os.fsdecode(entry).partition("=")[::2] for entry in listed.split(b"\0") if entry)


def fixed(variables):
    """Returns the variables that must not differ. If sh is bash, `_` names the program that it has started."""
    return {name: value for name, value in variables.items() if name not in (*OF_NOTEBOOK, STEP, "_")}


def start_first_kernel(change):
    """Starts the kernel before the imports of the server, which leave a processor unused. Offers it for WAIT_SECONDS."""
    folder = os.environ.pop("ATELIER_FIRST_FOLDER", None)
    if folder is None or os.environ.get("ATELIER_EARLY_KERNEL") == "no":
        return
    try:
        kernel = EarlyKernel(folder)
    except OSError:
        return
    ids, waiting = [kernel.id], [kernel]

    def launch_first(proceed, command, **options):
        return (waiting and waiting.pop().launch(command, **options)) or proceed()

    def offer(server):
        server.io_loop.call_later(WAIT_SECONDS, lambda: waiting and waiting.pop().end())
        from jupyter_client.provisioning import local_provisioner

        change.replace(local_provisioner, "launch_kernel", launch_first)
        change.replace(server.kernel_manager, "new_kernel_id", lambda proceed, **_options: ids.pop() if ids else proceed())

    change.after_start(offer)
