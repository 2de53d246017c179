import type { SessionJson } from '../../../src/api/sessions/session-json.ts'
import { isFinal } from '../../../src/placement/session-state.ts'
import { clusterOf, type Turn } from './lab.ts'
import { newMark } from './marks.ts'
import { type OpenSession, patiently, type Person } from './person.ts'

/** Returns the person's session with this IDE when it is usable. Starts one if there is none, and throws if it has ended. */
export async function sessionOf(turn: Turn, ide: 'jupyterlab' | 'rstudio'): Promise<OpenSession> {
  const { person, about } = turn
  const known = person.sessions.get(ide)
  about(ide)
  const wanted = { ide, name: newMark('title', person.id), ...clusterOf(turn) }
  const { id, url } = known ?? (await person.api<SessionJson>('POST', '/sessions', wanted))
  about(id)
  person.sessions.delete(ide)
  const { startedAt } = await patiently(`the session ${id} is usable`, async () => {
    const now = await person.insist<SessionJson>('GET', `/sessions/${id}`)
    if (['Stopped', 'Failed'].includes(now.state) && !now.willResume)
      throw new Error(`the session is ${now.state}: ${now.reason} ${now.logTail}`)
    return ['Active', 'Idle'].includes(now.state) && now
  })
  const session = known?.startedAt === startedAt ? known : { id, url, startedAt }
  person.sessions.set(ide, session)
  return session
}

/** Stops and removes some sessions of a person. */
export async function removeSessions(
  person: Person,
  isMeant: (id: string) => boolean,
): Promise<void> {
  for (const [ide, { id }] of person.sessions) if (isMeant(id)) person.sessions.delete(ide)
  await patiently('the sessions are removed', async () => {
    const { items } = await person.insist<{ items: SessionJson[] }>('GET', '/sessions')
    const left = items.filter(({ id }) => isMeant(id))
    for (const { id, state } of left)
      await person.request('POST', `/sessions/${id}/${isFinal(state) ? 'remove' : 'stop'}`)
    return left.length === 0
  })
}
