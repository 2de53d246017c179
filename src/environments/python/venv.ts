import { readFile, realpath } from 'node:fs/promises'
import { join } from 'node:path'
import { systemCode } from '../../errors.ts'

/** What the file pyvenv.cfg says about a virtual environment. */
export interface Venv {
  /** The version of Python that created it, such as 3.11. */
  readonly version: string
  /** The folder of that Python. */
  readonly home: string
  readonly hasSystemPackages: boolean
}

/** Returns the description of the virtual environment in a folder, or undefined if there is none. */
export async function readVenv(folder: string): Promise<Venv | undefined> {
  const text = await readFile(join(folder, 'pyvenv.cfg'), 'utf8').catch(() => '')
  const version = /^version(?:_info)? *= *(3\.\d+)/m.exec(text)?.[1]
  if (version === undefined) return undefined
  const home = /^home *= *(.*)$/m.exec(text)?.[1] ?? '/usr/bin'
  return { version, home, hasSystemPackages: /^include-system-site-packages *= *true/m.test(text) }
}

/**
 * Says what has happened to the Python of a virtual environment, or returns undefined if it is still there. It runs no
 * program, because nodes ask every second. lost-python.sh does the same in sessions.
 */
export async function lostPython(folder: string): Promise<string | undefined> {
  const { version } = (await readVenv(folder)) ?? {}
  if (version === undefined) return undefined
  try {
    const now = /\/python(3\.\d+)$/.exec(await realpath(join(folder, 'bin', 'python')))?.[1]
    if (now === undefined || now === version) return undefined
    return `It was built with Python ${version}, but the server now has Python ${now} in its place.`
  } catch (error) {
    // Other errors prove nothing, because systemd closes some folders to the node.
    if (systemCode(error) !== 'ENOENT') return undefined
    return `It was built with Python ${version}, which is gone from the server.`
  }
}
