"""Prints a line for expected-programs.ts if the notebook sys.argv[1] names a kernel that Jupyter does not find."""

import json
import sys

from jupyter_client.kernelspec import KernelSpecManager


def main(path: str) -> None:
    with open(path, encoding="utf-8-sig") as file:
        spec = json.load(file)["metadata"]["kernelspec"]
    language = spec.get("language", "python").lower()
    kernels = KernelSpecManager().get_all_specs()
    available = sorted(name for name, each in kernels.items() if each["spec"]["language"].lower() == language)
    # Without a choice, the job itself says what is missing.
    if available and spec["name"].lower() not in kernels:
        missing = {"name": spec["name"], "language": language, "available": available}
        print("atelier-missing-kernel", json.dumps(missing))


main(sys.argv[1])
