import type { ScheduleJson } from '../../../../src/api/jobs/schedule-json.ts'
import type { Action } from '../lab.ts'

/** Saves two edits of a schedule that rest on the same revision, as from two tabs. */
export const editScheduleLate: Action = {
  weight: 2,
  async run({ person, random, about }) {
    const { items } = await person.insist<{ items: ScheduleJson[] }>('GET', '/schedules')
    if (items.length === 0) return
    const { id, revision, overlap } = random.pick(items)
    about(id)
    const path = `/schedules/${id}?revision=${revision}`
    await person.api('PATCH', path, { overlap: overlap === 'skip' ? 'allow' : 'skip' })
    await person.sendLate('PATCH', path, { overlap })
  },
}
