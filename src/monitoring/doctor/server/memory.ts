import { availableParallelism, freemem, totalmem } from 'node:os'
import { formatCount } from '../../../system/formats/format-count.ts'
import { failed, ok, warning, type Check } from '../check.ts'

const GIB = 2 ** 30
/** Enough for Atelier, its database and one session with a small computation. */
const MIN_BYTES = 1.5 * GIB
const MIN_FREE = 0.5 * GIB

/** Free memory includes what the kernel can reclaim. */
export const memory: Check = {
  name: 'memory',
  area: 'server',
  looksAt: 'processors and memory',
  async run() {
    const [all, free] = [totalmem(), freemem()]
    const says = `${formatCount(availableParallelism(), 'processor')}, ${gib(all)} memory, ${gib(free)} free`
    if (free < MIN_FREE) {
      return failed(
        `${says}: the next session may cause the kernel to kill programs.`,
        'To see the largest processes, run: ps -eo user,rss,args --sort=-rss | head. Stop sessions, or limit them with limits."*".memory_mib.',
      )
    }
    if (all < MIN_BYTES)
      return warning(`${says}: less than recommended.`, 'Give this server 2 GiB or more.')
    return ok(`${says}.`)
  },
}

const gib = (bytes: number): string => `${(bytes / GIB).toFixed(1)} GiB`
