"""Installs conda packages with py-rattler, on servers without micromamba, mamba and conda.

Usage: install-conda-packages.py create|add-alone CHANNEL CACHE PREFIX SPEC...
"""

import asyncio
import sys
from pathlib import Path

from rattler import Gateway, PrefixRecord, VirtualPackage, install, solve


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
    gateway = Gateway(cache_dir=Path(cache, "repodata"))
    if action == "create":
        records = await with_dependencies(gateway, channel, specs)
    else:
        records = await added_alone(gateway, channel, specs, Path(prefix))
    await install(records, prefix, cache_dir=Path(cache, "pkgs"), execute_link_scripts=True, show_progress=False)
    print(f"{prefix} has {len(records)} packages")


asyncio.run(main(*sys.argv[1:]))
