import { mkdtemp, realpath, rename, rm, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { type BuiltInIde, IDE_NAMES } from '../../config/ide-names.ts'
import { systemCode } from '../../errors.ts'
import {
  type Description,
  DESCRIPTION_FILE,
  ownPlatform,
  type PartName,
  partPaths,
  tar,
} from './ide-file.ts'
import { defaultRIn, familyOf, installCommand, readInstalled, whyBroken } from './installed.ts'

/** The compiled files that run on the server. A compiler's `sysroot` is only linked against. */
const COMPILED =
  '-name sysroot -prune -o -type f ( -name *.node -o -name *.so -o -name node -o -name rsession )'

/**
 * Writes installed IDEs into a file, by default all of them, and returns its description. The file appears whole or not
 * at all. Throws an error for users.
 */
export async function packIdes(options: {
  readonly directory: string
  readonly file: string
  readonly ides: readonly BuiltInIde[]
  readonly signal: AbortSignal
}): Promise<Description> {
  const { file, signal } = options
  const builds = await chosenBuilds(options.directory, options.ides)
  const [directory, other] = new Set([...builds.values()].map((build) => dirname(build)))
  if (directory === undefined) {
    throw new Error(`${options.directory} has no IDE to pack. Run: ${installCommand('jupyterlab')}`)
  }
  if (other !== undefined) {
    throw new Error(
      `Some IDEs are linked from another folder. Pack those of ${directory} and of ${other} separately.`,
    )
  }
  const { arch, glibc = 0 } = await ownPlatform()
  const parts: Description['parts'] = []
  for (const [name, build] of builds) {
    // A file may name a version that it does not need, but the build does run here.
    const needed = Math.min(await newestGlibcIn(build), glibc)
    parts.push({
      name,
      folder: basename(build),
      glibc: needed,
      programs: await systemPrograms(build),
    })
  }
  const description: Description = { format: 1, arch, directory, parts }
  const failure = `Cannot write ${file}.`
  const work = await mkdtemp(join(dirname(file), '.atelier-pack-')).catch((cause: unknown) => {
    throw new Error(`${failure} Its folder is missing or read-only (${systemCode(cause)}).`, {
      cause,
    })
  })
  try {
    const draft = join(work, `draft-${basename(file)}`)
    await writeFile(join(work, DESCRIPTION_FILE), JSON.stringify(description))
    const members = [
      '-C',
      work,
      DESCRIPTION_FILE,
      '-C',
      directory,
      ...parts.map(({ folder }) => folder),
    ]
    await tar(['--create', '--auto-compress', '--file', draft, ...members], failure, signal)
    await rename(draft, file)
  } finally {
    await rm(work, { recursive: true, force: true })
  }
  return description
}

/** Returns the real paths of the current builds. Throws if an IDE that `ides` names is missing. */
async function chosenBuilds(
  directory: string,
  ides: readonly BuiltInIde[],
): Promise<ReadonlyMap<PartName, string>> {
  const builds = new Map<PartName, string>()
  for (const ide of ides.length > 0 ? ides : IDE_NAMES) {
    const found = await readInstalled(directory, familyOf(ide))
    const why = found && (await whyBroken(found.build))
    if (why !== undefined)
      throw new Error(`${ide} does not work. ${why} Run: ${installCommand(ide)}`)
    if (found !== undefined) builds.set(familyOf(ide), found.build)
    else if (ides.length > 0)
      throw new Error(
        `Atelier has not installed ${ide} in ${directory}. Run: ${installCommand(ide)}`,
      )
  }
  const extensions = await realpath(partPaths(directory, 'vscode-extensions').link).catch(
    () => undefined,
  )
  if (extensions !== undefined && builds.has('vscode')) builds.set('vscode-extensions', extensions)
  return builds
}

/** Returns the newest version of glibc that the compiled files of a build name, as the number after "2.". */
async function newestGlibcIn(build: string): Promise<number> {
  const search = ['-exec', 'grep', '-aoh', String.raw`GLIBC_2\.[0-9]*`, '{}', '+']
  const { stdout } = await execa('find', [build, ...COMPILED.split(' '), ...search], {
    reject: false,
    env: { LC_ALL: 'C' },
  })
  return Math.max(0, ...new Set(stdout.split('\n').map((line) => Number(line.split('.')[1] ?? 0))))
}

/** Returns the Python or the R of a build, if it belongs to the system. */
async function systemPrograms(build: string): Promise<string[]> {
  const links = [join(build, 'venv/bin/python'), defaultRIn(build)]
  const programs = await Promise.all(links.map((link) => realpath(link).catch(() => build)))
  return programs.filter((program) => !program.startsWith(build))
}
