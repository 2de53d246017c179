import type { SessionView } from '../api/session-view.ts'

export interface StartStep {
  readonly label: string
  readonly status: 'done' | 'current' | 'failed' | 'waiting'
}

/**
 * Returns the steps of a start with their status. The first change of the session means that the Launcher has accepted it;
 * output means that its IDE runs.
 */
export function startSteps(
  session: Pick<SessionView, 'state' | 'version'> &
    Partial<Pick<SessionView, 'cluster' | 'waitsFor'>>,
  ideTitle: string,
  hasOutput: boolean,
): readonly StartStep[] {
  const { cluster = null, waitsFor = null } = session
  const turn = cluster === null ? [] : [`Waiting in ${cluster}`]
  const labels = ['Created', 'Submitted', ...turn, `Starting ${ideTitle}`, 'Ready']
  const submitted = hasOutput || session.version > 1
  const ready = session.state === 'Active' || session.state === 'Idle'
  const begun = waitsFor === null ? 2 + turn.length : 2
  const reached = ready ? labels.length : submitted ? begun : 1
  const here = session.state === 'Failed' ? 'failed' : 'current'
  return labels.map((label, index) => ({
    label,
    status: index < reached ? 'done' : index === reached ? here : 'waiting',
  }))
}
