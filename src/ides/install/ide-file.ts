// The file that brings IDEs to another server: a tar archive with a description, followed by the folders of the builds.
import { arch } from 'node:process'
import { execa } from 'execa'
import { z } from 'zod'
import { extensionPaths } from '../vscode/install-extensions.ts'
import { familyPaths, type FamilyPaths } from './installed.ts'

export const DESCRIPTION_FILE = 'atelier-ides.json'

/** What a file can contain, with the names for users. */
export const PART_TITLES = {
  jupyter: 'Jupyter',
  vscode: 'VS Code',
  'vscode-extensions': 'the extensions of VS Code',
  rstudio: 'RStudio',
} as const

/** A family of IDEs, or the extensions of VS Code. */
export type PartName = keyof typeof PART_TITLES

export const descriptionSchema = z.object({
  format: z.literal(1),
  /** The type of processor, as Node names it. */
  arch: z.string(),
  /** The real path of the IDEs' folder. */
  directory: z.string(),
  parts: z.array(
    z.object({
      name: z.enum(['jupyter', 'vscode', 'vscode-extensions', 'rstudio']),
      folder: z.string().regex(/^\.[a-z]+-\w+$/),
      /** The oldest glibc on which it runs, as the number after "2.". */
      glibc: z.int(),
      /** The programs of the system that it runs, by their real paths. */
      programs: z.array(z.string()),
    }),
  ),
})

/** The content of a file, and what it needs from a server. */
export type Description = z.infer<typeof descriptionSchema>

/** What a server offers. `glibc` is undefined if it has another C library. */
export interface Host {
  readonly arch: string
  readonly glibc: number | undefined
  readonly directory: string
  readonly has: (program: string) => boolean
}

/** Returns the reasons why the IDEs of a file cannot run on a server, each with its fix. */
export function findObstacles(file: Description, host: Host): readonly string[] {
  if (file.arch !== host.arch) {
    return [
      `They are for ${file.arch}, but this server has ${host.arch}. Pack them on a server with ${host.arch}.`,
    ]
  }
  const own = host.glibc === undefined ? 'no glibc' : `2.${host.glibc}`
  const obstacles = file.parts.flatMap(({ name, glibc, programs }) => [
    ...(glibc > (host.glibc ?? 0)
      ? [
          `For ${PART_TITLES[name]}, the server needs glibc 2.${glibc}, but it has ${own}. Pack the IDEs on a system like this one.`,
        ]
      : []),
    ...programs
      .filter((program) => !host.has(program))
      .map(
        (program) =>
          `For ${PART_TITLES[name]}, the server needs ${program}. Install it as on the server that has packed the file.`,
      ),
  ])
  if (file.directory === host.directory) return obstacles
  return [
    ...obstacles,
    `They work only in ${file.directory}, but the folder for IDEs is ${host.directory}. Set ides.directory to the first path.`,
  ]
}

/** Returns the processor and the glibc of this server. */
export async function ownPlatform(): Promise<Pick<Host, 'arch' | 'glibc'>> {
  const { stdout } = await execa('getconf', ['GNU_LIBC_VERSION'], { reject: false })
  const [, minor] = /^glibc 2\.(\d+)/.exec(stdout) ?? []
  return { arch, glibc: minor === undefined ? undefined : Number(minor) }
}

/** Returns the paths of a part below the IDEs' folder. */
export function partPaths(directory: string, name: PartName): FamilyPaths {
  return name === 'vscode-extensions' ? extensionPaths(directory) : familyPaths(directory, name)
}

/** Runs GNU tar and returns its output. Throws an error with `failure` and the first complaint of tar. */
export async function tar(
  args: readonly string[],
  failure: string,
  signal: AbortSignal,
): Promise<string> {
  const options = { reject: false, stdin: 'ignore', cancelSignal: signal } as const
  const { failed, stdout, stderr, shortMessage } = await execa(
    'tar',
    ['--force-local', ...args],
    options,
  )
  signal.throwIfAborted()
  if (!failed) return stdout
  throw new Error(`${failure} ${stderr.trim().split('\n')[0] || shortMessage}`)
}
