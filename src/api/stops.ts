import { AtelierError } from '../errors.ts'
import type { Sweep } from '../jobs/groups/group-store.ts'
import type { Sweeps } from '../jobs/groups/sweeps.ts'
import type { Jobs } from '../jobs/jobs.ts'
import type { WorkbenchJob } from '../jobs/workbench-job.ts'
import type { Stopper } from '../sessions/lost-sentences.ts'
import type { StopChoice } from '../sessions/request-stop.ts'
import type { Session } from '../sessions/session.ts'
import type { Precondition, Sessions } from '../sessions/sessions.ts'
import { isByRole } from './others.ts'
import type { SignedIn } from './sign-in/signed-in.ts'

// Routes stop work only by these functions, so that the audit log names the actor. The entry of the end has none.

/** Stops a session. Throws like `Sessions.stopSession`. */
export async function stopSessionFor(
  request: SignedIn,
  sessions: Pick<Sessions, 'stopSession'>,
  { id, user, name, version }: Session,
  { force, reason, only }: StopChoice & { readonly only?: Precondition | undefined },
): Promise<Session> {
  const stopped = await sessions.stopSession(
    user,
    id,
    { force, by: stopperOf(request, user, reason) },
    only,
  )
  if (stopped.version !== version) {
    const details = { session: id, name, force, ...(reason && { reason }) }
    request.record?.({ action: 'session.stopped', user, details })
  }
  return stopped
}

/** Removes a session that has ended. Throws like `Sessions.removeSession`. */
export async function removeSessionFor(
  request: SignedIn,
  sessions: Pick<Sessions, 'removeSession'>,
  session: Session,
  only: Precondition | undefined,
): Promise<void> {
  const { id, user, name } = session
  if (isByRole(request, session)) {
    const message = 'This session has ended. Only its owner and administrators can remove it.'
    throw new AtelierError('ADMINISTRATORS_ONLY', message)
  }
  await sessions.removeSession(user, id, only)
  request.record?.({ action: 'session.removed', user, details: { session: id, name } })
}

/** Stops a job. Throws like `Jobs.stopJob`. */
export async function stopJobFor(
  request: SignedIn,
  jobs: Pick<Jobs, 'stopJob'>,
  { id, user, name, version }: WorkbenchJob,
  { force, reason }: StopChoice,
): Promise<WorkbenchJob> {
  const stopped = await jobs.stopJob(user, id, { force, by: stopperOf(request, user, reason) })
  if (stopped.version !== version || stopped.id !== id) {
    const details = { job: stopped.id, name, force, ...(reason && { reason }) }
    request.record?.({ action: 'job.stopped', user, details })
  }
  return stopped
}

/** Stops the jobs of a sweep. */
export async function stopSweepFor(
  request: SignedIn,
  sweeps: Pick<Sweeps, 'stopSweep'>,
  sweep: Sweep,
  { force, reason }: StopChoice,
): Promise<Sweep> {
  const { id, user, name, endedAt } = sweep
  const stopped = await sweeps.stopSweep(sweep, { force, by: stopperOf(request, user, reason) })
  const details = { sweep: id, name, force, ...(reason && { reason }) }
  if (endedAt === null) request.record?.({ action: 'job.stopped', user, details })
  return stopped
}

/** The actor of root's `--user` is root, although the request has the user's rights. */
function stopperOf(request: SignedIn, owner: string, reason: string | undefined): Stopper {
  const { user, origin, roles } = request
  if ((origin?.actor ?? user) === owner) return 'owner'
  const actor =
    roles && isByRole(request, { user: owner }) ? { roles: roles.names } : 'administrator'
  return reason ? { actor, reason } : actor
}
