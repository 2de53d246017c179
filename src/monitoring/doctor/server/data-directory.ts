import { existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { isWritable } from '../../../system/files/file-access.ts'
import { failed, ok, type Check } from '../check.ts'

/** Checks that the node can write there, and that other accounts can reach the folders of their sessions. */
export const dataDirectory: Check = {
  name: 'data-directory',
  area: 'server',
  looksAt: 'access to data.directory for the node and sessions',
  async run({ config, account }) {
    const { directory } = config.data
    const there = existing(directory)
    if (!isWritable(there)) {
      return failed(
        `${account.name} cannot write to ${there}, where Atelier keeps its data.`,
        `Set data.directory to one of your own folders, or run as root: chown ${account.name} ${there}`,
      )
    }
    const closed = account.root ? parentsOf(there).find((path) => !isOpen(path)) : undefined
    if (closed !== undefined) {
      return failed(
        `Other accounts have no access to ${closed}, which contains the folders of their sessions.`,
        `Allow access without listing its content: chmod o+x ${closed}`,
      )
    }
    return ok(
      there === directory
        ? `${directory} is accessible.`
        : `${directory} does not exist yet. The first start creates it.`,
    )
  },
}

function existing(path: string): string {
  return existsSync(path) ? path : existing(dirname(path))
}

function parentsOf(path: string): readonly string[] {
  return path === '/' ? [path] : [path, ...parentsOf(dirname(path))]
}

function isOpen(path: string): boolean {
  return (statSync(path).mode & 0o001) !== 0
}
