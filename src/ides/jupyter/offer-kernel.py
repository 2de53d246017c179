# The kernel of an environment that lacks ipykernel, run by Jupyter's own Python. Another environment in its place would give
# wrong results. So it runs no code but `%pip install`, and answers all other cells with the reason. The first argument is
# the environment. The second is empty, or says that the environment has lost its Python, and then the kernel runs nothing.
import shlex, subprocess, sys
from ipykernel.kernelapp import IPKernelApp
from ipykernel.kernelbase import Kernel

ENVIRONMENT = sys.argv.pop(1)
LOSS = sys.argv.pop(1)
PYTHON = ENVIRONMENT + "/bin/python3"
OFFER = LOSS or f"""The environment {ENVIRONMENT} cannot run notebooks, because it has no ipykernel.
To add ipykernel, run a cell with only this line, and then restart the kernel:

%pip install ipykernel

In a uv project, run `uv add --dev ipykernel` in a terminal instead, so that `uv sync` keeps it."""

class OfferKernel(Kernel):
    implementation = "atelier"
    implementation_version = "1"
    banner = OFFER
    language_info = {"name": "python", "mimetype": "text/x-python", "file_extension": ".py"}

    def show(self, text):
        self.send_response(self.iopub_socket, "stream", {"name": "stdout", "text": text})

    def install(self, arguments):
        command = [PYTHON, "-m", "pip", "install", *shlex.split(arguments)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace") as pip:
            for line in pip.stdout:
                self.show(line)
        return pip.returncode == 0

    async def do_debug_request(self, msg):
        return {"type": "response", "request_seq": msg["seq"], "command": msg["command"], "success": False, "body": {}}

    async def do_execute(self, code, silent, store_history=True, user_expressions=None, allow_stdin=False, **_):
        words = code.split(None, 2)
        is_install = len(words) == 3 and words[0] in ("%pip", "!pip") and words[1] == "install" and "\n" not in code.strip()
        if is_install and not LOSS and self.install(words[2]):
            self.show("Restart the kernel to use the environment.\n")
            return {"status": "ok", "execution_count": self.execution_count, "payload": [], "user_expressions": {}}
        error = {"ename": "ModuleNotFoundError", "evalue": "No module named 'ipykernel'", "traceback": [OFFER]}
        if LOSS:
            error.update(ename="RuntimeError", evalue=LOSS)
        self.send_response(self.iopub_socket, "error", error)
        return {"status": "error", "execution_count": self.execution_count, **error}

IPKernelApp.launch_instance(kernel_class=OfferKernel)
