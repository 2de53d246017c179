// How nodes and agents reach the SSH front of a session, which only starts when it is needed (ides/ssh/offer-ssh.sh).
import { closeSync, constants, fstatSync, lstatSync, openSync } from 'node:fs'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { systemCode } from '../../errors.ts'

/** The socket of the front, in the session's private folder. */
export const SSH_SOCKET = 'ssh.sock'
const PIPE = 'ssh.wake'

/** O_PATH of open(2), which Node does not export. The value is the same on all Linux platforms that Node supports. */
export const O_PATH = 0o10000000

/** How long the front may take to start, and the time between two attempts, in ms. */
const [START_MS, PAUSE_MS] = [20_000, 10]

/**
 * Connects to the SSH front in a session's folder, and starts the front if necessary. `open` returns undefined if nothing
 * listens. So does this function if the session offers no SSH, or if its front does not start.
 */
export async function connectToSshFront(
  folder: string,
  open: (path: string) => Promise<Socket | undefined>,
): Promise<Socket | undefined> {
  const deadline = performance.now() + START_MS
  for (;;) {
    const socket = await open(join(folder, SSH_SOCKET))
    if (socket !== undefined || !wake(folder) || performance.now() > deadline) return socket
    await delay(PAUSE_MS)
  }
}

/** Opens and closes the session's pipe. Returns false if there is none. The session could put anything in its place. */
function wake(folder: string): boolean {
  let fd: number | undefined
  try {
    fd = openSync(join(folder, PIPE), O_PATH | constants.O_NOFOLLOW)
    const [pipe, directory] = [fstatSync(fd), lstatSync(folder)]
    if (!pipe.isFIFO() || !directory.isDirectory() || pipe.uid !== directory.uid) return false
    closeSync(openSync(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK))
    return true
  } catch (error) {
    // Nothing reads the pipe while the front starts.
    return systemCode(error) === 'ENXIO'
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
}
