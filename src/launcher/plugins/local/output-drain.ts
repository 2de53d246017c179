import { existsSync } from 'node:fs'
import { arch } from 'node:process'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { Account } from '../../../system/accounts/accounts.ts'
import { programText } from '../../../system/program-text.ts'
import { runningTime } from '../../../system/running-time.ts'
import { sendSignal } from '../../../system/send-signal.ts'
import { type Leader, readStat } from '../kit/processes.ts'

const PERL = '/usr/bin/perl'
const PERL_DRAIN = fileURLToPath(new URL('drain-output.pl', import.meta.url))
const BASH_DRAIN = programText(new URL('../kit/start/drain-output.sh', import.meta.url))

/** How long to wait for a drain to store what is left in the pipes, and the time between two checks, in ms. */
const FINISH_LIMIT = 3000
const STEP = 10

/**
 * How the output of a job gets from its pipes into its files. `ordered` also records the order of the two outputs. `bash` is
 * the drain of batch jobs, which needs more processes.
 */
export type DrainKind = 'ordered' | 'plain' | 'bash'

/** Returns the best drain that this server has. */
export function drainKind({ needsOrder }: { readonly needsOrder: boolean }): DrainKind {
  if (!existsSync(PERL) || (arch !== 'x64' && arch !== 'arm64')) return 'bash'
  return needsOrder ? 'ordered' : 'plain'
}

/** Returns the words that start a drain and then run the words after them: before or after the switch to the job's account. */
export function drainWords(
  kind: DrainKind,
  { uid, gid }: Pick<Account, 'uid' | 'gid'>,
): { readonly asLauncher: readonly string[]; readonly asAccount: readonly string[] } {
  if (kind !== 'bash') {
    return { asLauncher: [PERL, PERL_DRAIN, arch, String(uid), String(gid), kind], asAccount: [] }
  }
  const script = `${BASH_DRAIN}atelier_drain_output; exec "$@"`
  return { asLauncher: [], asAccount: ['/bin/bash', '--norc', '-c', script, 'drain'] }
}

/**
 * Makes the drain of an ended job store the rest of the output and exit, even if another process still has its pipes. Returns
 * false if it still runs, as it does while the disk is full. With `mayDiscard`, kills it instead.
 */
export async function finishDrain(
  { pid, startTime }: Leader,
  { mayDiscard }: { readonly mayDiscard: boolean },
): Promise<boolean> {
  const isRunning = () => readStat(pid)?.startTime === startTime
  if (isRunning()) sendSignal(pid, 'SIGUSR1')
  for (const begin = runningTime(); isRunning(); await delay(STEP)) {
    if (runningTime() - begin <= FINISH_LIMIT) continue
    if (mayDiscard) sendSignal(pid, 'SIGKILL')
    return mayDiscard
  }
  return true
}
