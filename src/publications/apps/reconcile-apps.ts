import type { Outbox } from '../../deliveries/mail/outbox.ts'
import { asAtelierError } from '../../errors.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import type { SessionStore } from '../../sessions/session-store.ts'
import type { Session } from '../../sessions/session.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { Task } from '../../system/task.ts'
import type { KnownPublications } from '../known-publications.ts'
import type { PublicationAccess } from '../publication-access.ts'
import type { PublicationStore } from '../publication-store.ts'
import { type Problem, type Publication, publicationPage } from '../publication.ts'
import type { Publisher } from '../publisher.ts'
import type { AppSessions } from './app-sessions.ts'
import { type AppStep, crashCount, nextAppStep, runOf } from './next-app-step.ts'

interface ReconcileAppsDeps {
  readonly store: Pick<PublicationStore, 'goLive' | 'failNext' | 'noteCrash'>
  readonly known: Pick<KnownPublications, 'get' | 'all' | 'read'>
  readonly access: Pick<PublicationAccess, 'closureOf'>
  readonly publisher: Pick<Publisher, 'rightsOf'>
  readonly appSessions: AppSessions
  readonly sessions: Pick<Sessions, 'stopSession'>
  readonly sessionCache: Pick<SessionCache, 'all' | 'remove'>
  readonly sessionStore: Pick<SessionStore, 'remove'>
  /** Queues a mail, if the site sends any. */
  readonly mail: Outbox['add']
}

/** Tries new versions of apps, records failures, and ends the sessions that no publication needs. Every node may do each step. */
export class ReconcileApps implements Task {
  readonly name = 'reconcile-apps'
  readonly period = 5000
  readonly #deps: ReconcileAppsDeps

  constructor(deps: ReconcileAppsDeps) {
    this.#deps = deps
  }

  async run(signal: AbortSignal, ids?: ReadonlySet<string>): Promise<void> {
    const { sessionCache, known } = this.#deps
    const isAsked = (id: string | undefined) => id !== undefined && (ids?.has(id) ?? true)
    const sessions = sessionCache.all().filter(({ app }) => isAsked(app?.publication?.id))
    const waiting = known.all().filter(({ id, next }) => next !== null && isAsked(id))
    const steps = [
      ...sessions.map((session) => () => this.follow(session)),
      ...waiting.map(
        ({ id }) =>
          () =>
            this.#tryNext(id),
      ),
    ]
    const errors: unknown[] = []
    for (const step of steps) {
      if (signal.aborted) return
      await step().catch((error: unknown) => errors.push(error))
    }
    if (errors.length > 0) throw errors[0]
  }

  /** Takes the step that the session of an app needs. Throws DATABASE_UNAVAILABLE. */
  async follow(session: Session): Promise<void> {
    const { known, sessions, sessionStore, sessionCache, store, publisher } = this.#deps
    const { id = '', version = '' } = session.app?.publication ?? {}
    if ((await this.#stepOf(session, known.get(id))) === 'nothing') return
    // This node may know the session before the change that has started it.
    const publication = await known.read(id)
    const step = await this.#stepOf(session, publication)
    const problem = toProblem(session.reason ?? 'It has ended.', session.logTail)
    if (step === 'stop') await sessions.stopSession(session.user, session.id, { force: false })
    if (step === 'remove' && (await sessionStore.remove(session.id, session.version)))
      sessionCache.remove(session.id)
    if (publication === undefined) return
    if (step === 'fail') await store.failNext(id, version, problem)
    if (step === 'crash') await this.noteCrash(publication, runOf(session), problem)
    if (step === 'take-over') {
      const { limitBytes } = await publisher.rightsOf(publication.user)
      await store.goLive(publication, version, limitBytes, true)
    }
    await known.read(id)
  }

  /** Records that the current version has failed, which pauses its starts, and tells the owner. */
  async noteCrash(publication: Publication, run: string, problem: Problem): Promise<void> {
    const { id, user, name, current, crash } = publication
    const count = crashCount(crash, Date.now())
    if (!(await this.#deps.store.noteCrash(id, current?.id ?? '', { ...problem, run, count })))
      return
    await this.#deps.mail({
      occasion: `${id} ${current?.id} ${problem.at.slice(0, 10)}`,
      user,
      kind: 'publications',
      subject: `Your app “${name}” has failed`,
      lines: ['A later visit starts it again. Its page has the reason and the log.'],
      page: publicationPage(id),
    })
  }

  async #stepOf(session: Session, publication: Publication | undefined): Promise<AppStep> {
    const closure = publication && (await this.#deps.access.closureOf(publication))
    return nextAppStep(session, publication, closure !== undefined)
  }

  async #tryNext(id: string): Promise<void> {
    const { known, appSessions, access, store } = this.#deps
    const cached = known.get(id)
    if (!cached?.next || appSessions.find(cached, cached.next) !== undefined) return
    const publication = await known.read(id)
    if (!publication?.next) return
    const { next } = publication
    const refusal =
      (await access.closureOf(publication)) ??
      (await appSessions.start(publication, next).then(() => undefined, refusalOf))
    if (refusal === undefined) return
    await store.failNext(id, next.id, toProblem(refusal))
    await known.read(id)
  }
}

export function toProblem(message: string, log: string | null = null): Problem {
  return { message, log, at: new Date().toISOString() }
}

/** Returns why a start was refused. Throws the errors after which the same start may work in a moment. */
export function refusalOf(thrown: unknown): string {
  const error = asAtelierError(thrown)
  if (error.status >= 500 && error.code !== 'NO_NODE') throw error
  return error.message
}
