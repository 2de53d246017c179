import { getuid } from 'node:process'
import type { Bytes } from './path-text.ts'

/** Returns the uid of this process, its home, and the folder in which programs keep the user's data. */
export function ownPaths({ HOME = '/', XDG_DATA_HOME }: NodeJS.ProcessEnv) {
  const dataHome = XDG_DATA_HOME?.startsWith('/') ? XDG_DATA_HOME : `${HOME}/.local/share`
  return { home: bytesOf(HOME), dataHome: bytesOf(dataHome), uid: getuid?.() ?? 0 }
}

const bytesOf = (text: string): Bytes => Buffer.from(text).toString('latin1')
