import type { ReactNode } from 'react'
import type { Delivery } from '../../../deliveries/delivery.ts'
import type { JobView } from '../../api/job-view.ts'
import { useItems } from '../../api/use-read.ts'

const REFRESH_MS = 5000
const STATES = { waiting: 'Waiting', delivered: 'Delivered', failed: 'Not delivered' } as const

/** Shows what became of the webhook of an ended job. */
export function WebhookState({ job: { id, endedAt } }: { job: JobView }): ReactNode {
  const { data } = useItems<Pick<Delivery, 'state' | 'tries'>>(
    ['job-webhook', id, endedAt],
    `/jobs/${encodeURIComponent(id)}/webhook`,
    {
      enabled: endedAt !== null,
      refetchInterval: ({ state }) =>
        state.data?.some((delivery) => delivery.state === 'waiting') ? REFRESH_MS : false,
    },
  )
  const delivery = data?.at(-1)
  if (delivery === undefined) return null
  return (
    <div>
      {STATES[delivery.state]}. {delivery.tries.at(-1)?.problem}
    </div>
  )
}
