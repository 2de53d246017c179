import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { TEMPLATE_PACKAGES } from './environment-template.ts'
import type { CommandFailed } from '../install/command.ts'
import { InstallError, knownMishap } from '../install/error.ts'
import type { JupyterChoice } from '../install/options.ts'

/** The packages of Jupyter's own environment, without those of administrators. */
export const JUPYTER_PACKAGES = ['jupyterlab>=4,<5', 'notebook>=7,<8', 'ipykernel', 'uv']

/** The lock file: the versions of these packages, of the template's, and of all their dependencies. */
export const TESTED_VERSIONS = fileURLToPath(new URL('tested-versions.txt', import.meta.url))

/** Returns the requirements of Jupyter's own environment. */
export function ownPackages({ packages }: JupyterChoice): readonly string[] {
  return [...JUPYTER_PACKAGES, ...packages]
}

/** Returns the options with which pip chooses the versions. */
export function versionOptions({ versions }: JupyterChoice): readonly string[] {
  return versions === 'tested' ? ['--constraint', TESTED_VERSIONS] : []
}

/** Returns a text that changes if this choice needs another build. */
export function describeChoice(choice: JupyterChoice): string {
  const lock = createHash('sha256').update(readFileSync(TESTED_VERSIONS)).digest('hex')
  const versions = choice.versions === 'tested' ? `tested ${lock.slice(0, 12)}` : 'newest'
  return `${[...ownPackages(choice), ...TEMPLATE_PACKAGES].join(' ')}, ${versions}`
}

/** Explains why pip found no packages for this choice. Returns undefined if pip failed for another reason. */
export function unmetChoice(
  cause: CommandFailed,
  { packages, versions }: JupyterChoice,
): InstallError | undefined {
  const { output } = cause
  if (knownMishap(output) !== undefined) return undefined
  const missing = /No matching distribution found for ([\w.-]+\S*)/.exec(output)?.[1]
  if (missing === undefined && !output.includes('ResolutionImpossible')) return undefined
  const fixes = [
    ...(packages.length > 0 ? ['correct ides.jupyter_packages'] : []),
    ...(versions === 'tested' ? ['set ides.jupyter_versions to "newest"'] : []),
  ]
  if (fixes.length === 0) return undefined
  return new InstallError(
    missing === undefined
      ? 'The package registry has no versions of the packages that fit together.'
      : `The package registry has no ${missing} for this Python.`,
    `Read the end of jupyter.log in ides.directory, then ${fixes.join(', or ')}.`,
    { cause },
  )
}
