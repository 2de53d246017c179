import type { NewMail } from '../deliveries/mail/mail.ts'
import type { WorkbenchJob } from '../jobs/workbench-job.ts'
import { type Session } from '../sessions/session.ts'
import { isFinal } from '../placement/session-state.ts'
import { formatForMail } from '../system/formats/format-time.ts'
import type { Maintenance } from './maintenance/maintenance.ts'

/** An older loss is no news, for example when a site turns mail on. */
const RECENT_MS = 86_400_000

type Work = Session | WorkbenchJob

/** Returns one mail for each user and server whose deadline or loss ends sessions or jobs. */
export function mailsOfWorkAtRisk(
  all: readonly Work[],
  maintenance: Pick<Maintenance, 'ofSession' | 'ofJob'>,
  now: number,
): readonly NewMail[] {
  const mails = new Map<string, NewMail>()
  for (const work of all) {
    const mail = lossMail(work, now) ?? deadlineMail(work, maintenance, now)
    if (mail === undefined) continue
    const key = JSON.stringify([mail.user, mail.kind, mail.occasion])
    const line = 'ide' in work ? `- Session “${work.name ?? work.ide}”` : `- Job “${work.name}”`
    mails.set(key, { ...mail, page: '/', lines: [...(mails.get(key) ?? mail).lines, line] })
  }
  return [...mails.values()]
}

function lossMail(work: Work, now: number): NewMail | undefined {
  const { user, node, state, stateAt } = work
  const isLost = state === 'Lost' || ('ide' in work && work.stopCode === 'server-failure')
  if (!isLost || now - stateAt.getTime() > RECENT_MS) return undefined
  return {
    // The rows of one loss change at slightly different times, so the hour stands for it.
    occasion: `${node} ${stateAt.toISOString().slice(0, 13)}`,
    user,
    kind: 'servers',
    subject: `The server ${node} was lost with your work`,
    lines: [
      'If only its network has failed, your work continues. Otherwise unsaved results are gone, and jobs do not start again. Check these:',
    ],
  }
}

function deadlineMail(
  work: Work,
  maintenance: Pick<Maintenance, 'ofSession' | 'ofJob'>,
  now: number,
): NewMail | undefined {
  const runs = 'ide' in work ? !isFinal(work.state) : work.state === 'Running'
  const deadline = 'ide' in work ? maintenance.ofSession(work) : maintenance.ofJob(work)
  if (!runs || deadline === undefined || deadline.at.getTime() < now) return undefined
  return {
    occasion: `${work.node} ${deadline.at.toISOString()}`,
    user: work.user,
    kind: 'deadlines',
    subject: `A maintenance stops your work at ${formatForMail(deadline.at)}`,
    lines: [
      `The server ${work.node} goes into maintenance${deadline.reason ? `: ${deadline.reason}` : '.'}`,
      'Save your work before that time. Sessions start again afterwards, but running computations and jobs do not. This affects:',
    ],
  }
}
