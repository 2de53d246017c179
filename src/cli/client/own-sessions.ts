import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import type { StartJson } from '../../api/sessions/session-json.ts'
import { BUSY_SIGNS } from '../../sessions/idle/busy-cause.ts'
import {
  requestRemoval,
  requestStop,
  type SendRequest,
  type StopChoice,
} from '../../sessions/request-stop.ts'
import { withSeen } from '../../system/seen-query.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import { ownCommand } from '../../system/own-command.ts'
import { maintenanceBody } from './own-jobs.ts'
import { CommandFailure } from '../failure.ts'
import { ApiCalls } from './api-calls.ts'
import { ambiguity, findNamed } from './find-named.ts'

const POLL_MS = 300

// A loose object, so that --json prints all fields of the API.
const sessionBody = z.looseObject({
  id: z.string(),
  name: z.string().nullable(),
  ide: z.string(),
  url: z.string(),
  state: z.string(),
  reason: z.string().nullable(),
  willResume: z.boolean().optional(),
  python: z.string().nullish(),
  r: z.string().nullish(),
  profile: z.string().nullish(),
  folder: z.string().nullish(),
  cluster: z.string().nullish(),
  options: z.looseObject({ image: z.string().nullish() }).nullish(),
  waitsFor: z.string().nullish(),
  endsAt: z.string().nullish(),
  clusterJobId: z.string().optional(),
  node: z.string().nullish(),
  stateAt: z.string(),
  stopsAt: z.string().nullish(),
  keepUntil: z.string().nullish(),
  startedAt: z.string().optional(),
  lastUsedAt: z.string().optional(),
  host: z.string().nullish(),
  memoryBytes: z.number().nullish(),
  limits: z.looseObject({ memoryBytes: z.number().nullable() }).optional(),
  keptActive: z
    .object({ sign: z.enum(BUSY_SIGNS), programs: z.array(z.string()), since: z.string() })
    .optional()
    .catch(undefined),
  user: z.string().optional(),
  run: z.int().optional(),
  maintenance: maintenanceBody,
})

const pageBody = z.object({ items: z.array(sessionBody), next: z.string().nullable() })

export type OwnSession = z.infer<typeof sessionBody>

const portBody = z.looseObject({
  port: z.int(),
  process: z.string(),
  title: z.string().optional(),
  url: z.string(),
})

type OwnPort = z.infer<typeof portBody>

const namesBody = z.object({ items: z.array(z.object({ name: z.string() })) })

export class OwnSessions extends ApiCalls {
  /** Returns all sessions, oldest first. Administrators and roles may name another `user`. */
  async list(user?: string): Promise<readonly OwnSession[]> {
    const sessions: OwnSession[] = []
    for (let next: string | null = ''; next !== null;) {
      const query = new URLSearchParams({ limit: '200', ...(next !== '' && { cursor: next }) })
      if (user !== undefined) query.set('user', user)
      const answer = await this.client.request('GET', `/api/v1/sessions?${query.toString()}`)
      const page: z.infer<typeof pageBody> = pageBody.parse(answer)
      sessions.push(...page.items)
      next = page.next
    }
    return sessions
  }

  /** Returns the session that `findNamed` finds. Throws a CommandFailure if there is none, or several. */
  async find(idOrName: string, user?: string): Promise<OwnSession> {
    const found = findNamed(await this.list(user), idOrName)
    if (found.length > 1) {
      throw ambiguity('session', idOrName, {
        matches: found,
        describe: ({ ide, state, stateAt }) => `${ide}  ${state} since ${formatTime(stateAt)}`,
      })
    }
    const [session] = found
    if (session) return session
    throw new CommandFailure(
      'SESSION_NOT_FOUND',
      user === undefined
        ? `There is no session ${idOrName}. To see your sessions, run: ${ownCommand('session list')}`
        : `${user} has no session ${idOrName}. To see the sessions, run: ${ownCommand(`user show ${user}`)}`,
    )
  }

  /** Starts a session, which is not ready yet when this returns. */
  async start(body: StartJson): Promise<OwnSession> {
    const headers = { 'idempotency-key': randomUUID() }
    return sessionBody.parse(await this.client.request('POST', '/api/v1/sessions', body, headers))
  }

  /** Starts a session again that has ended or is lost. It keeps its id. */
  async restart({ id, run }: OwnSession): Promise<OwnSession> {
    const path = withSeen(`/api/v1/sessions/${id}/restart`, { run })
    return sessionBody.parse(await this.client.request('POST', path))
  }

  /** Starts a session again with another profile. A running session stops first, but only if it could start again. */
  async restartWith(
    { id, run }: OwnSession,
    profile: string,
    signal: AbortSignal,
  ): Promise<OwnSession> {
    const path = withSeen(`/api/v1/sessions/${id}/restart`, { run })
    const changed = sessionBody.parse(
      await this.client.request('POST', path, { profile, stop: true }),
    )
    const started = await this.until(changed, ({ willResume }) => willResume !== true, signal)
    if (started.run !== run) return started
    throw new CommandFailure(
      'SESSION_ENDED',
      started.reason ?? 'The session has not started again.',
    )
  }

  /** Returns the names of the site's apps. */
  async appNames(): Promise<readonly string[]> {
    const answer = await this.client.request('GET', '/api/v1/apps')
    return namesBody.parse(answer).items.map(({ name }) => name)
  }

  /** Waits until a session meets a condition. */
  async until(
    session: OwnSession,
    isMet: (now: OwnSession) => boolean,
    signal?: AbortSignal,
  ): Promise<OwnSession> {
    let now = session
    while (!isMet(now)) {
      await delay(POLL_MS, undefined, { signal })
      now = sessionBody.parse(await this.client.request('GET', `/api/v1/sessions/${now.id}`))
    }
    return now
  }

  /** Waits while a session is Starting. Throws a CommandFailure if it has failed or is lost. */
  async started(session: OwnSession, signal: AbortSignal): Promise<OwnSession> {
    const now = await this.until(session, ({ state }) => state !== 'Starting', signal)
    if (now.state === 'Failed') {
      const why = now.reason ?? 'for an unknown reason'
      throw new CommandFailure('SESSION_FAILED', `Session ${now.id} failed: ${why}`)
    }
    if (now.state === 'Lost') {
      throw new CommandFailure(
        'SESSION_LOST',
        `Session ${now.id} did not start: its server ${now.node ?? ''} is lost. If the server comes back, so does the session. To start it on another server now, run: ${ownCommand(`session restart ${now.id}`)}`,
      )
    }
    return now
  }

  /** Keeps a session until this time despite its limits; null ends that. */
  async keep({ id }: OwnSession, until: Date | null): Promise<OwnSession> {
    const body = { until: until?.toISOString() ?? null }
    return sessionBody.parse(await this.client.request('PUT', `/api/v1/sessions/${id}/keep`, body))
  }

  /** Returns the ports on which programs of a session listen now. */
  async ports({ id }: OwnSession): Promise<readonly OwnPort[]> {
    const answer = await this.client.request('GET', `/api/v1/sessions/${id}/ports`)
    return z.object({ items: z.array(portBody) }).parse(answer).items
  }

  /** Stops a session. One that has ended stays as it is. */
  async stop(session: OwnSession, choice: StopChoice): Promise<OwnSession> {
    return sessionBody.parse(await requestStop(this.#send, session, choice))
  }

  /** Removes a session that has ended. */
  async remove(session: OwnSession): Promise<void> {
    await requestRemoval(this.#send, session)
  }

  readonly #send: SendRequest = (method, path, { body, ifMatch } = {}) =>
    this.client.request(method, `/api/v1${path}`, body, ifMatch ? { 'if-match': ifMatch } : {})
}
