# Prints the variables in these JSON files of a conda environment as commands for a shell.
import json, shlex, sys
for path in sys.argv[1:]:
    with open(path, encoding="utf-8") as file:
        found = json.load(file)
    if path.endswith("/conda-meta/state"):
        found = found.get("env_vars", {})
    for name, value in found.items():
        if value != "***unset***":
            print("export", shlex.quote(f"{name}={value}"))
