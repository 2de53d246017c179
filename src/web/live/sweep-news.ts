import type { SweepJson } from '../../api/jobs/sweep-json.ts'
import { progressWords, sweepOutcome } from '../../jobs/groups/sweep-words.ts'
import type { JobNews } from './job-news.ts'

const READ_AFTER_MS = 1000

/** Returns a function to call whenever a job of a sweep has ended. It notifies once, at the end of the whole sweep. */
export function watchSweepEnds(
  read: (id: string) => Promise<SweepJson>,
  notify: (id: string, news: JobNews) => void,
): (id: string) => void {
  const due = new Set<string>()
  const ends = new Map<string, string>()
  const check = async (id: string): Promise<void> => {
    due.delete(id)
    const sweep = await read(id)
    if (sweep.endedAt === null || ends.get(id) === sweep.endedAt) return
    ends.set(id, sweep.endedAt)
    const isGood = sweepOutcome(sweep) === 'Finished'
    const title = `${sweep.name} ${isGood ? 'has finished' : 'has ended'}`
    notify(id, { title, body: `${progressWords(sweep)}.`, url: `/sweeps/${id}`, isGood })
  }
  return (id) => {
    if (due.has(id)) return
    due.add(id)
    // The list shows the end as well, so a failed request needs no message.
    setTimeout(() => void check(id).catch(() => undefined), READ_AFTER_MS)
  }
}
