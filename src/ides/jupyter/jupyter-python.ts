import { readFileSync } from 'node:fs'
import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

/** The name of a Python module of ours. Python imports it at each start, because a .pth file says so. */
const STABLE_MODULE = 'atelier_build'

const MODULE = readFileSync(new URL('atelier_build.py', import.meta.url), 'utf8')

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
      MODULE.replace('"GIVEN_PROGRAM"', () => JSON.stringify(join(stable, 'bin', 'python3'))),
    )
    await writeFile(join(packages, `${STABLE_MODULE}.pth`), `import ${STABLE_MODULE}\n`)
  }
}
