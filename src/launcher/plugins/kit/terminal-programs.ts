import type { ProcStat } from '../../../system/proc-stat.ts'
import { type JobUsage, MAX_WORKING_PROGRAMS } from '../../service/job.ts'
import type { BackgroundPrograms } from './background-programs.ts'
import { hasCountdown, waitForKeyboard } from './keyboard-wait.ts'
import { printableName } from '../../../system/linux/process-name.ts'

/**
 * Programs that only wait for input or for another program: shells, editors, pagers, terminal multiplexers and the
 * servers of SSH. If a shell runs a script, the programs of the script are also in the foreground.
 */
const WAITING = new Set(
  (
    'bash,sh,dash,ash,ksh,zsh,fish,tcsh,csh,su,sudo,login,screen,tmux,tmux: client,tmux: server,' +
    'vi,vim,vim.basic,nvim,nano,emacs,less,more,most,man,sshd,sshd-session,sftp-server'
  ).split(','),
)

type TerminalProcess = Omit<ProcStat, 'startTime' | 'cpuTicks'>

/** Counts the terminals of a job that run a program, and names the programs that may be working, also in the `background`. */
export function measureTerminals(
  processes: readonly TerminalProcess[],
  background?: ReturnType<BackgroundPrograms['find']>,
): Pick<JobUsage, 'terminalPrograms' | 'workingPrograms'> {
  const terminals = programsByTerminal(processes)
  const names = [
    ...terminals
      .filter((programs) => !waitForKeyboard(withDescendants(programs, processes)))
      .flat(),
    ...(background?.detached.filter(({ command }) => !WAITING.has(command)) ?? []),
    ...(background?.transferring ?? []),
  ].map(({ command }) => printableName(command))
  return {
    terminalPrograms: terminals.length,
    workingPrograms: [...new Set(names)].slice(0, MAX_WORKING_PROGRAMS),
  }
}

/**
 * Returns the programs of each terminal that has some, also those in its background. A command over SSH counts like one
 * while its connection lasts, because its terminal is on the user's computer.
 */
function programsByTerminal(processes: readonly TerminalProcess[]): TerminalProcess[][] {
  const pidsOf = (isWanted: (process: TerminalProcess) => boolean) =>
    new Set(processes.filter(isWanted).map(({ pid }) => pid))
  const servers = pidsOf(({ command }) => command === 'sshd' || command === 'sshd-session')
  const commands = pidsOf(({ parent }) => servers.has(parent))
  const terminals = new Map<number | string, TerminalProcess[]>()
  const outer = groupsAboveForeground(processes)
  for (const process of processes) {
    const { pid, terminal, group, foreground, session, command, state } = process
    const counts =
      terminal === 0 ? commands.has(session) : group === foreground || !outer.has(group)
    if (!counts || state === 'T') continue
    if (WAITING.has(command) && !(command === 'bash' && hasCountdown(pid))) continue
    const key = terminal || `ssh ${session}`
    const programs = terminals.get(key) ?? []
    programs.push(process)
    terminals.set(key, programs)
  }
  return [...terminals.values()]
}

/** Returns the process groups that have started the foreground of a terminal, such as that of `pixi shell`. They only wait for it. */
function groupsAboveForeground(processes: readonly TerminalProcess[]): ReadonlySet<number> {
  const byPid = new Map(processes.map((process) => [process.pid, process]))
  const above = new Set(processes.filter(({ group, foreground }) => group === foreground))
  // The loop adds to this set while it runs.
  for (const { parent } of above) {
    const process = byPid.get(parent)
    if (process !== undefined) above.add(process)
  }
  return new Set([...above].map(({ group }) => group))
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
