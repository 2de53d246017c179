import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

/** The name of the Python module below. Python imports it at each start, because a .pth file says so. */
export const STABLE_MODULE = 'atelier_build'

/**
 * Makes the Python of a build work like one that is never replaced. `venv` is its environment, and `stable` a path to
 * it that later builds take over. `root` says whether the build belongs to root.
 */
export async function stabilizePython(
  venv: string,
  { stable, root }: { stable: string; root: boolean },
): Promise<void> {
  // In a build of their own, users would install packages that the next update removes. pip uses the home instead.
  if (!root) await writeFile(join(venv, 'pip.conf'), '[install]\nuser = true\n')
  const versions = await readdir(join(venv, 'lib'))
  for (const version of versions.filter((name) => name.startsWith('python3.'))) {
    const packages = join(venv, 'lib', version, 'site-packages')
    await writeFile(
      join(packages, `${STABLE_MODULE}.py`),
      moduleText(join(stable, 'bin', 'python3')),
    )
    await writeFile(join(packages, `${STABLE_MODULE}.pth`), `import ${STABLE_MODULE}\n`)
  }
}

function moduleText(program: string): string {
  return `"""Keeps this Python working when Atelier updates Jupyter."""

import mmap
import os
import sys

PROGRAM = ${JSON.stringify(program)}
build = os.path.realpath(sys.prefix)

# Before 3.11, virtual environments of users would need this build instead of the system's Python.
if sys._base_executable == sys.executable:
    sys._base_executable = os.path.realpath(sys.executable)

# pip and ipykernel write this path into the commands and kernels in home directories.
if os.path.exists(PROGRAM):
    sys.executable = PROGRAM

# A running process keeps the packages of its build, also those that it imports later.
sys.path[:] = [
    build + path[len(sys.prefix) :] if path.startswith(sys.prefix + os.sep) else path
    for path in sys.path
]

# The installer keeps each build whose files a process has mapped.
with open(os.path.join(build, "pyvenv.cfg"), "rb") as file:
    in_use = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
`
}
