import type { Member, Membership } from '../../../cluster/index.ts'
import { follow } from '../../launcher/service/live-stream.ts'
import { sessionReport, type SessionReports } from '../../sessions/session-reports.ts'
import type { PeerClient } from './peer-client.ts'

/** Follows the session reports of all other members. */
export class PeerReports {
  readonly #deps
  readonly #followed = new Map<string, { readonly url: string; readonly end: AbortController }>()
  readonly #following = new Set<Promise<void>>()
  #stopped = false

  constructor(deps: {
    membership: Membership
    client: Pick<PeerClient, 'lines'>
    reports: SessionReports
  }) {
    this.#deps = deps
  }

  /** Starts following all current and future members. */
  start(): void {
    const update = () => this.#update()
    for (const event of ['join', 'update', 'restart', 'leave', 'fail'] as const) {
      this.#deps.membership.on(event, update)
    }
    update()
  }

  async stop(): Promise<void> {
    this.#stopped = true
    for (const { end } of this.#followed.values()) end.abort()
    await Promise.all(this.#following)
  }

  #update(): void {
    if (this.#stopped) return
    const local = this.#deps.membership.local.name
    const here = this.#deps.membership
      .members()
      .filter(({ name, state }) => name !== local && state !== 'failed')
    const urls = new Map(here.map(({ name, url }) => [name, url]))
    for (const [name, { url, end }] of this.#followed) {
      if (urls.get(name) === url) continue
      end.abort()
      this.#followed.delete(name)
    }
    for (const member of here) if (!this.#followed.has(member.name)) this.#follow(member)
  }

  #follow({ name, url }: Member): void {
    const end = new AbortController()
    this.#followed.set(name, { url, end })
    const following = follow(
      (signal) => this.#deps.client.lines({ name, url }, '/peer/v1/reports', signal),
      (report) => {
        const { data } = sessionReport.safeParse(report)
        if (data !== undefined) this.#deps.reports.take(name, data)
      },
      end.signal,
    ).finally(() => this.#following.delete(following))
    this.#following.add(following)
  }
}
