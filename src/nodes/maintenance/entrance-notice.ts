import type { Notice } from '../../notices/notice.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import type { NodeRow } from '../cluster-node.ts'

/** Returns the notice for all users if the node through which they connect has a deadline, and otherwise none. */
export function entranceNotices(
  entrance: Pick<NodeRow, 'deadline' | 'joinedAt'> | undefined,
): readonly Notice[] {
  if (entrance?.deadline === undefined) return []
  const { at, reason } = entrance.deadline
  const when = formatTime(at).replace(/T(\d\d:\d\d):\d\d/, ' $1 UTC')
  return [
    {
      id: 'entrance',
      text: `From ${when}, maintenance interrupts all connections. Sessions without their own warning keep running.${reason === null ? '' : ` Reason: ${reason}`}`,
      severity: 'warning',
      beginsAt: entrance.joinedAt,
      endsAt: null,
      dismissible: true,
      createdBy: 'Atelier',
      createdAt: entrance.joinedAt,
      // Users who have dismissed the notice see another deadline again.
      version: Math.floor(at.getTime() / 1000),
    },
  ]
}
