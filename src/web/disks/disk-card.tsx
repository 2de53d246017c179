import type { ReactNode } from 'react'
import type { z } from 'zod'
import type { disksResponse } from '../../api/disks/disks.ts'
import styles from '../admin/admin.module.css'
import { Card } from '../admin/capacity-section.tsx'
import { useRead } from '../api/use-read.ts'
import { formatBytesOf } from '../format/format-usage.ts'
import { useNow } from '../live/use-now.ts'
import { Ago } from '../shell/ago.tsx'

/** A tile of the dashboard: the fullest file systems of homes, or the largest users. */
export function DiskCard({ of }: { of: 'fileSystems' | 'users' }): ReactNode {
  const every = { refetchInterval: 60_000 }
  const { data } = useRead<z.output<typeof disksResponse>>(['disks'], '/dashboard/disks', every)
  const now = useNow(every.refetchInterval)
  if (!data?.[of].length) return null
  const rows = data[of].map(({ user, bytes, fileSystem: { name, used, free }, readAt }) => {
    const own =
      of === 'users' && bytes ? { ...bytes, name: user } : { name, used, limit: used + free }
    return (
      <li key={own.name}>
        <span>
          {own.name}, <Ago time={readAt} now={now} />
        </span>
        <span className={styles['number']}>{formatBytesOf(own.used, own.limit)}</span>
      </li>
    )
  })
  return (
    <Card title={of === 'users' ? 'Most disk space' : 'Fullest file systems'}>
      <ol className={styles['shares']}>{rows}</ol>
    </Card>
  )
}
