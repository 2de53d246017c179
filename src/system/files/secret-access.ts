import { existsSync, statSync } from 'node:fs'
import { geteuid } from 'node:process'
import { systemCode } from '../../errors.ts'

/** Returns the commands with which root gives read access to a file only to a node that runs as `nodeUser`. */
export function letNodeRead(file: string, nodeUser: string): string {
  // The node must not own the file, because it serves the network and should not be able to change it.
  const own = ownerOf(file) === 0 ? '' : `chown root ${file}; `
  return `${own}chgrp ${nodeUser} ${file}; chmod 640 ${file}`
}

/**
 * Returns the commands that protect a file with a secret from other users. If root owns the file, the node that runs as
 * `nodeUser` keeps access. Otherwise only the owner does.
 */
export function closeToOthers(file: string, nodeUser: string): string {
  return ownerOf(file) === 0 ? letNodeRead(file, nodeUser) : `chmod 600 ${file}`
}

/**
 * Returns an error with the commands that fix it if a node:fs error says that the node, which runs as `nodeUser`,
 * cannot read an existing file. Returns undefined for other errors.
 */
export function closedToNode(error: unknown, nodeUser: string): Error | undefined {
  const file = error instanceof Error && 'path' in error ? error.path : undefined
  if (systemCode(error) !== 'EACCES' || typeof file !== 'string' || !existsSync(file)) {
    return undefined
  }
  const mend = letNodeRead(file, nodeUser)
  return new Error(`The node cannot read ${file}. To fix this, run as root: ${mend}`, {
    cause: error,
  })
}

/** Returns the uid of the file's owner. For a missing file, returns our own uid, and for an inaccessible one, root's. */
function ownerOf(file: string): number {
  try {
    return statSync(file).uid
  } catch (error) {
    return systemCode(error) === 'ENOENT' ? (geteuid?.() ?? 0) : 0
  }
}
