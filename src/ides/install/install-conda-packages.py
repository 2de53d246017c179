"""Installs conda packages with py-rattler, on servers without micromamba, mamba and conda.

Usage: install-conda-packages.py create|add-alone CHANNEL CACHE PREFIX SPEC...
"""

import ast
import asyncio
import os
import ssl
import subprocess
import sys
from pathlib import Path

from rattler import Gateway, PrefixRecord, VirtualPackage, install, solve


def pip_setting(name):
    listed = subprocess.check_output([sys.executable, "-m", "pip", "config", "list"], text=True)
    settings = dict(line.split("=", 1) for line in listed.splitlines() if "=" in line)
    value = settings.get(f":env:.{name}") or settings.get(f"global.{name}")
    return value and ast.literal_eval(value)


def connect_like_pip(cache):
    """Uses the proxy and the additional authorities with which pip has just downloaded py-rattler."""
    proxy = pip_setting("proxy")
    if proxy and "https_proxy" not in os.environ:
        os.environ.setdefault("HTTPS_PROXY", proxy)
    authorities = pip_setting("cert")
    if authorities:
        files = [Path(file) for file in (ssl.get_default_verify_paths().cafile, authorities) if file]
        bundle = Path(cache, "authorities.pem")
        bundle.write_bytes(b"\n".join(file.read_bytes() for file in files if file.is_file()))
        os.environ["SSL_CERT_FILE"] = str(bundle)


async def with_dependencies(gateway, channel, specs):
    return await solve([channel], specs, gateway=gateway, virtual_packages=VirtualPackage.detect())


async def added_alone(gateway, channel, specs, prefix):
    """Returns the installed packages and the wanted one, because install() removes what it is not given."""
    found = await gateway.query([channel], ["linux-64"], specs, recursive=False)
    records = [record for source in found for record in source]
    if not records:
        sys.exit(f"{channel} does not have {' '.join(specs)}")
    installed = [PrefixRecord.from_path(path) for path in prefix.glob("conda-meta/*.json")]
    return [*installed, max(records, key=lambda record: record.build_number)]


async def main(action, channel, cache, prefix, *specs):
    connect_like_pip(cache)
    gateway = Gateway(cache_dir=Path(cache, "repodata"))
    if action == "create":
        records = await with_dependencies(gateway, channel, specs)
    else:
        records = await added_alone(gateway, channel, specs, Path(prefix))
    await install(records, prefix, cache_dir=Path(cache, "pkgs"), execute_link_scripts=True, show_progress=False)
    print(f"{prefix} has {len(records)} packages", flush=True)


asyncio.run(main(*sys.argv[1:]))
# With py-rattler loaded, Python sometimes crashes while it shuts down. A complete installation would then count as failed.
os._exit(0)
