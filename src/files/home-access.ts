import { execFile } from 'node:child_process'
import { chmod, stat } from 'node:fs/promises'
import { promisify } from 'node:util'
import { closingMode, HOME_RIGHTS_FORMAT, parseHomeRights } from '../system/accounts/open-home.ts'
import { type Bytes, onDisk } from './path-text.ts'
import { about } from './problems.ts'

const LOOKUP_MS = 2000

/** Returns whether other users can enter a home. False if that is unknown. */
export async function isOpenHome(home: Bytes): Promise<boolean> {
  return (await openBits(home).catch(() => 0)) !== 0
}

/** Closes a home to other users. Throws FILE_CLOSED if the user may not change it. */
export async function closeHome(home: Bytes): Promise<void> {
  await about(home, 'change', async () => {
    const bits = await openBits(home)
    if (bits !== 0) await chmod(onDisk(home), (await stat(onDisk(home))).mode & 0o7777 & ~bits)
  })
}

async function openBits(home: Bytes): Promise<number> {
  const { mode, uid } = await stat(onDisk(home))
  if ((mode & 0o070) === 0) return mode & 0o007
  // Node cannot look up the name of a group.
  const args = ['-L', '-c', `%U\n${HOME_RIGHTS_FORMAT}`, '--', onDisk(home).toString()]
  const { stdout } = await promisify(execFile)('stat', args, { timeout: LOOKUP_MS })
  const [name = '', line = ''] = stdout.split('\n')
  const rights = parseHomeRights(line)
  return mode & (rights && closingMode(rights, { name, uid }) === 'go=' ? 0o077 : 0o007)
}
