import { findDoomedSchedules } from '../../../database/stores/jobs/doomed-schedules.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { ok, warning, type Check } from '../check.ts'

const MAX_NAMED = 20

/** Finds the schedules that ran with release 0.5.0, and that this version is likely to refuse. */
export const failingSchedules: Check = {
  name: 'failing-schedules',
  area: 'cluster',
  looksAt: 'schedules that the upgrade from 0.5.0 makes fail',
  async run({ database }) {
    const schedules = await findDoomedSchedules(await database())
    if (schedules.length === 0) return ok('No schedule depends on a fallback of release 0.5.0.')
    const names = schedules.slice(0, MAX_NAMED).map(({ id, user }) => `${id} of ${user}`)
    if (schedules.length > MAX_NAMED)
      names.push(`and ${formatCount(schedules.length - MAX_NAMED, 'other')}`)
    return warning(
      `These schedules ran with a fallback, and are likely to fail now: ${names.join(', ')}.`,
      'Ask the owners to fix the warning of the last run, or to edit the schedule with --allow-fallback. If the site sends mail, they get one after the upgrade.',
    )
  },
}
