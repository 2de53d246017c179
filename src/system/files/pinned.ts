// In a folder that others can write to, a name may become a link between two calls. An open descriptor cannot.
import { closeSync, constants, openSync } from 'node:fs'

const O_PATH = 0o10_000_000

/** The flags that open any entry without reading it. They open a link itself, not its target. */
export const PIN = O_PATH | constants.O_NOFOLLOW

/** Returns a path that leads to an open file or folder, whatever has happened to its name. */
export function pinnedPath(descriptor: number): string {
  return `/proc/self/fd/${descriptor}`
}

/** Opens an entry, and calls `use` with its `pinnedPath` and its descriptor. */
export async function withPinned<T>(
  path: Buffer,
  flags: number,
  use: (pinned: string, descriptor: number) => Promise<T>,
): Promise<T> {
  const descriptor = openSync(path, flags, 0o600)
  try {
    return await use(pinnedPath(descriptor), descriptor)
  } finally {
    closeSync(descriptor)
  }
}
