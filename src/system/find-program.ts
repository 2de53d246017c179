import { existsSync } from 'node:fs'
import { delimiter, isAbsolute, join } from 'node:path'

/** Returns the path of a program in a list of folders like $PATH; undefined if none has it. */
export function findProgram(name: string, path = '/usr/local/bin:/usr/bin'): string | undefined {
  return path
    .split(delimiter)
    .filter(isAbsolute)
    .map((folder) => join(folder, name))
    .find((file) => existsSync(file))
}
