import { existsSync } from 'node:fs'
import * as fs from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { getuid } from 'node:process'
import { execa } from 'execa'
import { readVenv, type Venv } from './venv.ts'
import { packageName, readPackages, toRequirement } from './venv-packages.ts'

export interface Rebuild {
  /** The absolute path of the environment. */
  readonly folder: string
  readonly python?: string | undefined
  readonly newest?: boolean | undefined
  /** The names of packages to leave out. */
  readonly without?: readonly string[] | undefined
  readonly environment: NodeJS.ProcessEnv
  readonly signal: AbortSignal
  /** Gets the output of pip. */
  readonly onLine: (line: string) => void
}

/** The new environment, the version of its Python, and the place of the environment that it has replaced. */
interface Rebuilt {
  readonly path: string
  readonly python: string
  readonly previous: string | null
}

const PERSONAL = /\/\.virtualenvs\/python3\.\d+$/
const DESCRIBE =
  'import ensurepip, os, sys; print("%d.%d" % sys.version_info[:2], os.path.realpath(sys._base_executable))'

/**
 * Builds an environment with the same packages beside the old one, and swaps the two only if that succeeds. The packages of a
 * personal environment join those of the personal environment for the new Python. Throws an error for users.
 */
export async function rebuildVenv(request: Rebuild): Promise<Rebuilt> {
  const { folder } = request
  const venv = await readVenv(folder)
  if (venv === undefined) {
    throw new Error(`${folder} is no virtual environment. Name a folder that has pyvenv.cfg.`)
  }
  if ((await fs.stat(folder)).uid !== getuid?.()) {
    throw new Error(`${folder} belongs to another account. Run the command as its owner.`)
  }
  const python = await newPython(request, venv)
  const named = PERSONAL.test(folder) ? join(dirname(folder), `python${python.version}`) : folder
  const path = await fs.realpath(named).catch(() => named)
  const previous = existsSync(path) ? `${path}.before-rebuild` : null
  if (previous !== null && existsSync(previous)) {
    throw new Error(`${previous} is left from an earlier rebuild. Remove or rename it first.`)
  }
  const work = await fs.mkdtemp(join(dirname(path), '.atelier-rebuild-'))
  try {
    const draft = join(work, basename(path))
    await build(request, { draft, venv, python, sources: [folder, path] })
    // Other hosts with the same home may still use the old personal environment, so it stays. Sessions read this mark.
    if (named !== folder) await fs.writeFile(join(draft, `.rebuilt-from-${basename(folder)}`), '')
    await dropFromPaths(draft, `/${basename(work)}`)
    if (previous !== null) await fs.rename(path, previous)
    await fs.rename(draft, path).catch(async (error: unknown) => {
      if (previous !== null) await fs.rename(previous, path)
      throw error
    })
  } finally {
    await fs.rm(work, { recursive: true, force: true, maxRetries: 3 })
  }
  return { path, python: python.version, previous }
}

interface Python {
  readonly version: string
  readonly program: string
}

/** Returns the chosen Python, or else that of the newest personal environment, or the one that has replaced the old Python. */
async function newPython({ folder, python, environment }: Rebuild, venv: Venv): Promise<Python> {
  const others = (PERSONAL.test(folder) ? await fs.readdir(dirname(folder)) : [])
    .map((name) => join(dirname(folder), name))
    .filter((other) => other !== folder && PERSONAL.test(other))
    .toSorted((a, b) => b.localeCompare(a, 'en', { numeric: true }))
  const usual = [...others.map((other) => join(other, 'bin')), venv.home]
  const candidates = python ? [python] : [...usual.map((bin) => join(bin, 'python3')), 'python3']
  for (const candidate of candidates) {
    const options = { env: environment, extendEnv: false, reject: false, stdin: 'ignore' } as const
    const { stdout } = await execa(candidate, ['-I', '-c', DESCRIBE], options)
    const [, version, program] = /^(3\.\d+) (\/.+)$/m.exec(stdout) ?? []
    if (version !== undefined && program !== undefined) return { version, program }
  }
  throw new Error(
    `${python ?? 'python3'} cannot create virtual environments. Name another Python with --python.`,
  )
}

async function build(
  { folder, newest = false, without = [], environment, signal, onLine }: Rebuild,
  plan: { draft: string; venv: Venv; python: Python; sources: readonly string[] },
): Promise<void> {
  const { draft, venv, python, sources } = plan
  const run = async (program: string, args: readonly string[], advice: string) => {
    const options = { env: environment, extendEnv: false, cancelSignal: signal, all: true }
    const child = execa(program, ['-I', ...args], { ...options, reject: false, stdin: 'ignore' })
    for await (const line of child.iterable({ from: 'all' })) onLine(line)
    if (!(await child).failed) return
    throw new Error(
      `${folder} is unchanged. ${signal.aborted ? 'You stopped the rebuild.' : advice}`,
    )
  }
  const system = venv.hasSystemPackages ? ['--system-site-packages'] : []
  await run(python.program, ['-m', 'venv', ...system, draft], 'Python cannot create the new one.')
  // Such files belong to other tools: pip.conf, or the .project of Pipenv.
  for (const source of sources.filter((each) => existsSync(each))) {
    for (const entry of await fs.readdir(source, { withFileTypes: true })) {
      if (!entry.isFile() || ['pyvenv.cfg', '.preparing'].includes(entry.name)) continue
      await fs.copyFile(join(source, entry.name), join(draft, entry.name))
    }
  }
  const unwanted = ['pip', ...without.map(packageName)]
  const packages = (await readPackages(sources)).filter(({ name }) => !unwanted.includes(name))
  if (packages.length === 0) return
  const install = ['-m', 'pip', 'install', '--no-user', '--no-input', '--disable-pip-version-check']
  await run(
    join(draft, 'bin', 'python'),
    [...install, ...packages.map((each) => toRequirement(each, newest))],
    `pip cannot install its packages for Python ${python.version}. ${newest ? '' : 'To allow other versions, add --newest. '}To leave out a package, add --without NAME.`,
  )
}

/** Removes a folder from the paths that an environment has stored, so that its commands work after the move. */
async function dropFromPaths(draft: string, part: string): Promise<void> {
  const commands = await fs.readdir(join(draft, 'bin'), { withFileTypes: true })
  const names = commands.filter((entry) => entry.isFile()).map(({ name }) => join('bin', name))
  for (const file of [...names, 'pyvenv.cfg'].map((name) => join(draft, name))) {
    const bytes = await fs.readFile(file)
    if (bytes.includes(0) || !bytes.includes(part)) continue
    await fs.writeFile(file, bytes.toString('latin1').replaceAll(part, ''), 'latin1')
  }
}
