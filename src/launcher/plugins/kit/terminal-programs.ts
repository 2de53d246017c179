import type { ProcStat } from '../../../system/proc-stat.ts'
import { type JobUsage, MAX_WORKING_PROGRAMS } from '../../service/job.ts'
import { waitForKeyboard } from './keyboard-wait.ts'
import { printableName } from './processes.ts'

/**
 * Programs that only wait for input or for another program: shells, editors, pagers, terminal multiplexers and the
 * servers of SSH. If a shell runs a script, the programs of the script are also in the foreground.
 */
const WAITING = new Set(
  (
    'bash,sh,dash,ash,ksh,zsh,fish,tcsh,csh,su,sudo,login,screen,tmux,tmux: client,' +
    'vi,vim,vim.basic,nvim,nano,emacs,less,more,most,man,sshd,sshd-session,sftp-server'
  ).split(','),
)

type TerminalProcess = Omit<ProcStat, 'startTime' | 'cpuTicks'>

/** Counts the terminals of a job that run a program, and names the programs that may be working. */
export function measureTerminals(
  processes: readonly TerminalProcess[],
): Pick<JobUsage, 'terminalPrograms' | 'workingPrograms'> {
  const terminals = programsByTerminal(processes)
  const names = terminals
    .filter((programs) => !waitForKeyboard(withDescendants(programs, processes)))
    .flatMap((programs) => programs.map(({ command }) => printableName(command)))
  return {
    terminalPrograms: terminals.length,
    workingPrograms: [...new Set(names)].slice(0, MAX_WORKING_PROGRAMS),
  }
}

/**
 * Returns the foreground programs of each terminal that has some. A command over SSH counts like one while its connection
 * lasts, because its terminal is on the user's computer.
 */
function programsByTerminal(processes: readonly TerminalProcess[]): TerminalProcess[][] {
  const pidsOf = (isWanted: (process: TerminalProcess) => boolean) =>
    new Set(processes.filter(isWanted).map(({ pid }) => pid))
  const servers = pidsOf(({ command }) => command === 'sshd' || command === 'sshd-session')
  const commands = pidsOf(({ parent }) => servers.has(parent))
  const terminals = new Map<number | string, TerminalProcess[]>()
  for (const process of processes) {
    const { terminal, group, foreground, session, command, state } = process
    const isInForeground = terminal === 0 ? commands.has(session) : group === foreground
    if (!isInForeground || state === 'T' || WAITING.has(command)) continue
    const key = terminal || `ssh ${session}`
    const programs = terminals.get(key) ?? []
    programs.push(process)
    terminals.set(key, programs)
  }
  return [...terminals.values()]
}

/** A prompt may have started a program that works in the background. */
function withDescendants(
  programs: readonly TerminalProcess[],
  processes: readonly TerminalProcess[],
): number[] {
  const pids = new Set(programs.map(({ pid }) => pid))
  for (let before = -1; before !== pids.size;) {
    before = pids.size
    for (const { pid, parent } of processes) if (pids.has(parent)) pids.add(pid)
  }
  return [...pids]
}
