import { closeSync, constants, openSync, writeSync } from 'node:fs'
import { readdir, readFile, readlink } from 'node:fs/promises'

/** The variable that names the connection from which a process descends. */
export const CONNECTION_VARIABLE = 'ATELIER_SSH_CONNECTION'

const SHELL_STAT = /^\d+ \((?:(?:ba|da|a|k|z|fi|t?c)?sh)\) (.*)/
/** The places of the process session and of the ignored signals after the name in /proc/PID/stat. */
const [SESSION, IGNORED] = [3, 30]
/** Shells ignore SIGTTOU only if they control jobs, and so not while they run a script. */
const SIGTTOU_BIT = 1 << 21

export interface Shell {
  readonly terminal: string
  /** Distinguishes the terminal from earlier ones with the same path. */
  readonly leader: string
  readonly connection: string
}

/** Returns the interactive shells that SSH has started in the session with this private folder, also through tmux or an editor. */
export async function findShells(directory: string): Promise<readonly Shell[]> {
  const shells: Shell[] = []
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    const shell = await readShell(pid, directory).catch(() => undefined)
    if (shell !== undefined) shells.push(shell)
  }
  return shells
}

async function readShell(pid: string, directory: string): Promise<Shell | undefined> {
  const terminal = await readlink(`/proc/${pid}/fd/0`)
  if (!terminal.startsWith('/dev/pts/')) return undefined
  const stat = SHELL_STAT.exec(await readFile(`/proc/${pid}/stat`, 'utf8'))?.[1]?.split(' ') ?? []
  if ((Number(stat[IGNORED]) & SIGTTOU_BIT) === 0) return undefined
  const variables = (await readFile(`/proc/${pid}/environ`, 'utf8')).split('\0')
  const connection = variables
    .find((each) => each.startsWith(`${CONNECTION_VARIABLE}=`))
    ?.split('=')[1]
  // Programs that parse the output of a shell, such as TRAMP, ask for a dumb terminal.
  const isWanted =
    variables.includes(`ATELIER_DIRECTORY=${directory}`) && !variables.includes('TERM=dumb')
  return isWanted && connection ? { terminal, leader: stat[SESSION] ?? '', connection } : undefined
}

/** Writes a line to a terminal, as `wall` does. Returns false if the terminal is closed or full. */
export function showIn(terminal: string, text: string): boolean {
  let fd: number | undefined
  try {
    fd = openSync(terminal, constants.O_WRONLY | constants.O_NOCTTY | constants.O_NONBLOCK)
    return writeSync(fd, `\r\natelier: ${text}\r\n`) > 0
  } catch {
    return false
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
}
