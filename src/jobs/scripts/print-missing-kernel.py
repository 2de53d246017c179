"""Prints a line for expected-programs.ts if the notebook sys.argv[1] names a kernel that Jupyter does not find."""

import json
import sys

from jupyter_client.kernelspec import find_kernel_specs


def main(path: str) -> None:
    with open(path, encoding="utf-8-sig") as file:
        spec = json.load(file)["metadata"]["kernelspec"]
    available = sorted(find_kernel_specs())
    if spec["name"].lower() not in available:
        missing = {"name": spec["name"], "language": spec.get("language", "python").lower(), "available": available}
        print("atelier-missing-kernel", json.dumps(missing))


main(sys.argv[1])
