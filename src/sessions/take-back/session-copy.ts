import type { Session } from '../session.ts'

/** What the run of a session carries of its row. Runs outlive upgrades, so a new field must be optional. */
export interface SessionCopy extends Pick<
  Session,
  | 'id'
  | 'epoch'
  | 'user'
  | 'name'
  | 'ide'
  | 'app'
  | 'python'
  | 'r'
  | 'profile'
  | 'cluster'
  | 'options'
  | 'folder'
  | 'limits'
> {
  /** In ms since 1970. */
  readonly createdAt: number
  readonly startedAt: number
}

export function runKey({ id, epoch }: Pick<Session, 'id' | 'epoch'>): string {
  return `${id}.${epoch}`
}

/** Returns what is needed to write the row of a session again. */
export function copyOfSession(session: Session): SessionCopy {
  const { id, epoch, user, name, ide, python, r, profile, cluster, options, folder, limits } =
    session
  const times = { createdAt: session.createdAt.getTime(), startedAt: session.startedAt.getTime() }
  const chosen = { name, ide, python, r, profile, cluster, options, folder, limits }
  return { id, epoch, user, ...chosen, ...times, ...(session.app && { app: session.app }) }
}

/**
 * Returns the starting session that a copy describes, on this node. `older` is the row of an earlier run, from which the
 * session is kept as long as before.
 */
export function sessionOfCopy(copy: SessionCopy, node: string, older?: Session): Session {
  const now = new Date()
  return {
    ...copy,

    node,
    version: older?.version ?? 1,
    desired: 'running',
    state: 'Starting',
    reason: null,
    reasonCode: null,
    logTail: null,
    jobId: null,
    location: null,
    createdAt: new Date(copy.createdAt),
    startedAt: new Date(copy.startedAt),
    stateAt: now,
    lastUsedAt: now,
    lastBusyAt: null,
    keepUntil: older?.keepUntil ?? null,
    stopReason: null,
    stopCode: null,
  }
}
