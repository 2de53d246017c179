import { Button, Group, Text } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import type { ReactNode } from 'react'
import type { SessionView } from '../api/session-view.ts'
import { formatMoment } from '../format/format-moment.ts'
import { formatLeft } from '../../system/formats/format-duration.ts'
import { labelOf } from '../ides/ide-title.ts'
import { KeepDialog } from './keep-dialog.tsx'
import { useKeepSession } from './keep-session.ts'

const SOON_MS = 3_600_000

/** A notice that a session will be stopped, or is kept. */
interface StopNotice {
  readonly kind: 'stops' | 'kept'
  readonly text: string
}

/** Says when and why a session will be stopped, with a button to keep it; empty until the stop is near. */
export function StopCountdown({ session, now }: { session: SessionView; now: number }): ReactNode {
  const [asking, ask] = useDisclosure(false)
  const keep = useKeepSession()
  const notice = stopNotice(session, now)
  const label = labelOf(session)
  return (
    <>
      {notice !== null && (
        <Group gap={6} mt={4}>
          <Text size="xs">{notice.text}</Text>
          {notice.kind === 'stops' ? (
            <Button
              size="compact-xs"
              variant="default"
              onClick={ask.open}
              aria-label={`Keep until… (${label})`}
            >
              Keep until…
            </Button>
          ) : (
            <Button
              size="compact-xs"
              variant="default"
              loading={keep.isPending}
              onClick={() => keep.mutate({ session, until: null })}
              aria-label={`Undo: do not keep ${label} any longer`}
            >
              Undo
            </Button>
          )}
        </Group>
      )}
      <KeepDialog session={session} opened={asking} onClose={ask.close} />
    </>
  )
}

/** Returns the notice about the automatic stop of a session; null if there is none. `now` is in ms since 1970. */
export function stopNotice(
  session: Pick<SessionView, 'state' | 'stopsAt' | 'stopsFor' | 'keepUntil'>,
  now: number,
): StopNotice | null {
  const { state, stopsAt, stopsFor, keepUntil } = session
  if (state !== 'Active' && state !== 'Idle') return null
  const kept = keepUntil === null ? 0 : Date.parse(keepUntil)
  if (kept > now) return { kind: 'kept', text: `Kept until ${formatMoment(kept, now)}` }
  if (stopsAt === null) return null
  const left = Date.parse(stopsAt) - now
  if (state !== 'Idle' && left > SOON_MS) return null
  const why = stopsFor === 'age' ? 'maximum age' : 'idle'
  return { kind: 'stops', text: `Stops in ${formatLeft(left)} (${why})` }
}
