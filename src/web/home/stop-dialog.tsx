import { List, Text } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import type { ReactNode } from 'react'
import { savesWorkspace } from '../../sessions/session.ts'
import { useStopSession } from '../api/actions.ts'
import { useRunningCode } from '../api/queries.ts'
import { useServices } from '../api/services.tsx'
import type { RunningCode, SessionView } from '../api/session-view.ts'
import { formatAgo } from '../../system/formats/format-duration.ts'
import { formatPercent } from '../../system/formats/format-usage.ts'
import { labelOf } from '../ides/ide-title.ts'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { Hint } from '../shell/texts.ts'
import { isComputing } from './bulk-action.ts'

/** How long after its last use an idle session may still have unsaved work, in ms. */
const RECENTLY_MS = 10 * 60_000

/** Stops a session. If that may lose work, `dialog` asks first and says what runs. */
export function useStop(session: SessionView): {
  readonly stop: () => void
  readonly isPending: boolean
  readonly dialog: ReactNode
} {
  const { clock } = useServices()
  const [asking, ask] = useDisclosure(false)
  const { mutate, isPending } = useStopSession()
  const stop = (): void => {
    if (stopRisks(session, clock.now()).length > 0) ask.open()
    else mutate({ session })
  }
  const confirm = (): void => {
    mutate({ session })
    ask.close()
  }
  const dialog = (
    <QuestionDialog
      title={`Stop ${labelOf(session)}?`}
      button="Stop"
      opened={asking}
      onConfirm={confirm}
      onClose={ask.close}
    >
      <Risks session={session} now={clock.now()} />
    </QuestionDialog>
  )
  return { stop, isPending, dialog }
}

function Risks({ session, now }: { session: SessionView; now: number }): ReactNode {
  return (
    <>
      <Text>{stopRisks(session, now).join(' ')}</Text>
      <Running session={session} />
      <Hint>
        {savesWorkspace(session)
          ? 'Running code ends, and R saves its variables. They are back when you start the session again.'
          : 'Running code ends, and variables are lost. You can start the session again.'}{' '}
        A tab that is still open then connects again and can save its changes.
      </Hint>
    </>
  )
}

function Running({ session }: { session: SessionView }): ReactNode {
  const { data } = useRunningCode(session)
  const running = data === undefined ? [] : runningWords(data)
  if (running.length === 0) return null
  return (
    <div role="status">
      <Text>Running now:</Text>
      <List aria-label="Running now">
        {running.map((name) => (
          <List.Item key={name}>{name}</List.Item>
        ))}
      </List>
    </div>
  )
}

/** Says in a list of sessions to stop what one of them loses. */
export function RiskDetails({ item: session }: { item: SessionView }): ReactNode {
  const { clock } = useServices()
  const { data } = useRunningCode(session)
  const running = data === undefined ? [] : runningWords(data)
  const risks = stopRisks({ ...session, cpuPercent: null }, clock.now())
  const words = [...risks, ...(running.length > 0 ? [`Running now: ${running.join(', ')}.`] : [])]
  if (words.length === 0) return null
  return <Hint>{words.join(' ')}</Hint>
}

/**
 * Says why the user may not want to stop a session: it computes, or it was used a moment ago. Empty if a stop loses
 * nothing. `now` is the server's time in ms.
 */
export function stopRisks(
  session: Pick<SessionView, 'state' | 'lastUsedAt' | 'cpuPercent'>,
  now: number,
): readonly string[] {
  const { state, lastUsedAt, cpuPercent } = session
  if (state === 'Lost') return ['Its server may come back, and the session with it.']
  if (state !== 'Active' && state !== 'Idle') return []
  const computes = isComputing(session) && cpuPercent !== null
  const unused = now - Date.parse(lastUsedAt)
  return [
    ...(computes ? [`It is computing: ${formatPercent(cpuPercent)} CPU.`] : []),
    // An active session is in use, or computes without using the processor.
    ...(state === 'Active' || unused < RECENTLY_MS
      ? [`It was last used ${formatAgo(unused)}.`]
      : []),
  ]
}

/** Lists what runs in a session, such as `train.ipynb` and `a program in a terminal`. */
export function runningWords({ notebooks, terminalPrograms }: RunningCode): readonly string[] {
  const count = terminalPrograms ?? 0
  if (count === 0) return notebooks
  return [...notebooks, count === 1 ? 'a program in a terminal' : `programs in ${count} terminals`]
}
