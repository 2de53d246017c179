import { printableName } from '../../../system/linux/process-name.ts'
import type { ProcStat } from '../../../system/proc-stat.ts'
import { readOutputTarget, readTransferredBytes } from './process-files.ts'
import { readMemory } from './processes.ts'

/** The time between two readings of the counters, in ms. */
const READ_EVERY_MS = 15_000
/** The rate of reads and writes from which a program works. */
const MIN_BYTES_PER_SECOND = 2048

/** The servers of the IDEs and Atelier's own scripts, which read files for an open tab or renew credentials. */
const IDE_PROGRAM = /^(?:node|code-server|rsession|jupyter.*|Xvnc|Xtigervnc|bash|sh)$/
/** The process that stores the output of a run. */
const DRAIN = /^atelier: /

type Program = Omit<ProcStat, 'cpuTicks' | 'group' | 'foreground'>

interface Counter {
  readonly bytes: number
  /** The number of readings in a row at which the program had moved enough data. */
  readonly busyReadings: number
}

interface BackgroundProgramsDeps {
  readonly transferredBytes?: typeof readTransferredBytes
  readonly outputTarget?: typeof readOutputTarget
  /** In ms, by a monotonic clock. */
  readonly now?: () => number
}

/** Finds the programs of one run that work without a terminal. */
export class BackgroundPrograms {
  readonly #deps: Required<BackgroundProgramsDeps>
  #counters = new Map<string, Counter>()
  #readAt = -Infinity

  constructor(deps: BackgroundProgramsDeps = {}) {
    this.#deps = {
      transferredBytes: readMovedBytes,
      outputTarget: readOutputTarget,
      now: () => performance.now(),
      ...deps,
    }
  }

  /**
   * `detached` are commands that a user has left running, as with nohup(1) or setsid(1). Like those in a terminal, they
   * may wait for hours and still be working. `transferring` are all that keep reading or writing, also daemons and the
   * children of kernels.
   */
  find<P extends Program>(processes: readonly P[]): { detached: P[]; transferring: P[] } {
    const first = processes.reduce<P | undefined>(
      (oldest, process) => (oldest && oldest.startTime <= process.startTime ? oldest : process),
      undefined,
    )
    const byPid = new Map(processes.map((process) => [process.pid, process]))
    const candidates = processes.filter(
      ({ terminal, state, command, session, parent, pid }) =>
        terminal === 0 &&
        state !== 'T' &&
        !DRAIN.test(command) &&
        !(
          session === first?.session &&
          IDE_PROGRAM.test(printableName(command)) &&
          (byPid.has(parent) || pid === first.pid)
        ),
    )
    const isDetached = ({ session }: P) => {
      if (session === first?.session) return false
      const leader = byPid.get(session)
      return leader === undefined || (!byPid.has(leader.parent) && !this.#isDaemon(leader))
    }
    this.#readCounters(candidates)
    return {
      detached: candidates.filter(isDetached),
      // One burst is not enough, because helpers also wake up now and then.
      transferring: candidates.filter(
        (process) => (this.#counters.get(identity(process))?.busyReadings ?? 0) > 1,
      ),
    }
  }

  /** Helpers such as ssh-agent follow daemon(3): they lead their own session, and discard their output. */
  #isDaemon({ pid }: Program): boolean {
    return (this.#deps.outputTarget(pid) ?? '/dev/null') === '/dev/null'
  }

  #readCounters(processes: readonly Program[]): void {
    const now = this.#deps.now()
    if (now - this.#readAt < READ_EVERY_MS) return
    const minBytes = (MIN_BYTES_PER_SECOND * (now - this.#readAt)) / 1000
    const counters = new Map<string, Counter>()
    for (const process of processes) {
      const bytes = this.#deps.transferredBytes(process.pid)
      if (bytes === undefined) continue
      const before = this.#counters.get(identity(process))
      const isBusy = before !== undefined && bytes - before.bytes >= minBytes
      counters.set(identity(process), { bytes, busyReadings: isBusy ? before.busyReadings + 1 : 0 })
    }
    this.#counters = counters
    this.#readAt = now
  }
}

/** Linux does not count what a program receives with recv(2), so the growth of its peak memory counts too. */
function readMovedBytes(pid: number): number | undefined {
  const bytes = readTransferredBytes(pid)
  return bytes === undefined ? undefined : bytes + readMemory(pid).peakBytes
}

function identity({ pid, startTime }: Program): string {
  return `${pid} ${startTime}`
}
