import { publishedApp } from '../../ides/apps/published/published-app.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import type { Session } from '../../sessions/session.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import { AtelierError } from '../../errors.ts'
import type { Publication, Version } from '../publication.ts'

interface AppSessionsDeps {
  readonly sessionCache: Pick<SessionCache, 'ofUser'>
  readonly sessions: Pick<Sessions, 'startSession' | 'restartSession'>
}

/** Finds and starts the sessions of published apps. Each version has one, which is Stopped while the app sleeps. */
export class AppSessions {
  readonly #deps: AppSessionsDeps

  constructor(deps: AppSessionsDeps) {
    this.#deps = deps
  }

  find({ user }: Publication, version: Version | null): Session | undefined {
    if (version?.form !== 'app') return undefined
    return this.#deps.sessionCache
      .ofUser(user)
      .find(({ app }) => app?.publication?.version === version.id)
  }

  /** Starts the session of a version unless it runs, also if several nodes call this at once. Throws like `startSession`. */
  async start(publication: Publication, version: Version): Promise<void> {
    const { sessions } = this.#deps
    const { id, user, name, next, current } = publication
    const existing = this.find(publication, version)
    if (existing !== undefined) {
      if (isFinal(existing.state) || existing.state === 'Lost') await this.#restart(existing)
      return
    }
    if (version.app === undefined) return
    const { framework, command, folder, secrets, python, r, profile, cluster, options } =
      version.app
    const choices = { python, r, profile, cluster, options }
    const isTrial = version.id === next?.id
    const run = { id, version: version.id, framework, entry: version.entry, secrets, isTrial }
    const replaced = isTrial ? this.find(publication, current) : undefined
    const app = publishedApp(name, command ?? '', run)
    const replaces = replaced !== undefined && !isFinal(replaced.state)
    await sessions.startSession(
      user,
      { ...choices, ide: app.name, name, folder, published: { app, replaces } },
      { key: `publication ${version.id}`, fingerprint: '' },
    )
  }

  async #restart({ id, user, epoch }: Session): Promise<void> {
    try {
      await this.#deps.sessions.restartSession(user, id, (now) => now.epoch === epoch)
    } catch (error) {
      // Another node was faster.
      if (!(error instanceof AtelierError && error.code === 'PRECONDITION_FAILED')) throw error
    }
  }
}
