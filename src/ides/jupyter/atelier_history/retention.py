"""Decides which earlier versions stay. docs/reference/notebook-details.md states these bounds, and versions/retention.ts has them too."""

from __future__ import annotations

from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

HOUR = 3600
DAY = 24 * HOUR
MAX_RECENT = 100
# The length of an interval of which one version stays, and for how long, in seconds.
INTERVALS = [(HOUR, 2 * DAY), (DAY, 30 * DAY)]
# Quotas also limit the number of files.
MAX_VERSIONS = 5000
MIN_SIZE = 4096


class Version(NamedTuple):
    replaced_at: float
    file: Path
    size: int


def by_file(versions: list[Version]) -> list[list[Version]]:
    """Returns the versions of each file, oldest first."""
    groups: dict[Path, list[Version]] = defaultdict(list)
    for version in sorted(versions):
        groups[version.file.parent].append(version)
    return list(groups.values())


def thin_out(versions: list[Version], now: float) -> list[Version]:
    """Returns the versions that their age allows. The first one of an interval is what the file was when the interval began."""
    kept = set()
    for group in by_file(versions):
        kept.update(version for version in group[-MAX_RECENT:] if now - version.replaced_at <= DAY)
        for length, max_age in INTERVALS:
            firsts = {version.replaced_at // length: version for version in reversed(group)}
            kept.update(version for version in firsts.values() if now - version.replaced_at <= max_age)
    return sorted(kept)


def total_size(versions: list[Version]) -> int:
    return sum(max(version.size, MIN_SIZE) for version in versions)


def fit(versions: list[Version], max_bytes: int) -> list[Version]:
    """Returns the versions that fit. The file whose versions take most space loses its oldest, so it displaces no other file."""
    groups = by_file(versions)
    sizes = [total_size(group) for group in groups]
    count = len(versions)
    while count > MAX_VERSIONS or (count > 0 and sum(sizes) > max_bytes):
        largest = sizes.index(max(sizes))
        sizes[largest] -= total_size([groups[largest].pop(0)])
        count -= 1
    return sorted(version for group in groups for version in group)
