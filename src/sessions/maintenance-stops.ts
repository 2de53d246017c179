import type { SessionChanges } from './session-store.ts'
import { savesWorkspace, type Session, type StopCode } from './session.ts'

export const RETURNS = 'It starts again automatically.'

/** The reason of a session that has ended with an orderly shutdown of its server. */
export const SHUT_DOWN = `Stopped because its server shut down. ${RETURNS}`

/** The stops after which a session starts again. Each text completes "Stopped …". */
export const RESUMING = {
  maintenance: 'for maintenance',
  'server-failure': 'because its server failed',
  profile: 'to change its profile',
} as const satisfies Partial<Record<StopCode, string>>

/** Returns the changes that stop a session so that it starts again. `why` completes "Stopped …". */
export function stopToResume(
  why: string,
  stopCode: keyof typeof RESUMING = 'maintenance',
): SessionChanges {
  const stopReason = `Stopped ${why}. ${RETURNS}`
  const reason = `Stopping ${why}. ${RETURNS}`
  return { desired: 'stopped', state: 'Stopping', reason, stopReason, stopCode }
}

/** True if the session is stopping or has stopped, and Atelier will start it again. */
export function willResume({ state, stopCode }: Pick<Session, 'state' | 'stopCode'>): boolean {
  const isInterrupted = stopCode !== null && stopCode in RESUMING
  return isInterrupted && (state === 'Stopping' || state === 'Stopped')
}

/** Tells the owner what a stop for maintenance keeps. JupyterLab shows at most 140 characters. */
export function keptSentence(session: Pick<Session, 'ide'>): string {
  if (savesWorkspace(session))
    return 'Files, unsaved edits and the objects of R are kept. Running code ends.'
  if (session.ide === 'jupyterlab' || session.ide === 'jupyter-notebook') {
    return 'Files, unsaved edits and the output of notebooks are kept. Running code ends, and variables are lost.'
  }
  return session.ide === 'vscode'
    ? 'Files and unsaved edits are kept. Running code ends, and variables are lost.'
    : 'Saved files are kept. Programs end, and their unsaved work is lost.'
}

/** Tells the owner what a session has lost that Atelier has started again. */
export function resumedSentence(session: Pick<Session, 'ide' | 'serverFailures'>): string {
  const lost = savesWorkspace(session)
    ? 'R has its last saved workspace. Running code and programs in terminals have ended.'
    : 'Running programs have ended, and variables are lost.'
  const why = RESUMING[session.serverFailures ? 'server-failure' : 'maintenance']
  return `This session was restarted ${why}. ${lost}`
}
