import { isFinal } from '../../../src/placement/session-state.ts'
import type { SeenSession } from '../history.ts'
import type { Random } from '../random.ts'
import { type Client, seenSession } from './client.ts'
import { Tab } from './tab.ts'

const MAX_SESSIONS = 3

/** What a simulated user does with sessions. */
export class UserSessions {
  readonly #client: Client
  readonly #random: Random
  /** The last list. */
  #sessions: readonly SeenSession[] = []
  readonly #tabs = new Map<string, Tab>()
  readonly #recorded = new Set<string>()
  #names = 0
  /** The name of a start without a clear answer. The user repeats it with the same key. */
  #unanswered: string | undefined

  constructor(client: Client, random: Random) {
    this.#client = client
    this.#random = random
  }

  get all(): readonly SeenSession[] {
    return this.#sessions
  }

  /** Reads the list of sessions. A tab stays open until its session has ended, also while that is Lost. */
  async refresh(): Promise<boolean> {
    const { user, recorder } = this.#client
    const path = '/api/v1/sessions?limit=200'
    const { status, body } = await this.#client.request<{ items: SeenSession[] }>('GET', path)
    if (status !== 200) return false
    this.#sessions = body.items.map(seenSession)
    for (const session of this.#sessions) {
      const key = JSON.stringify(session)
      if (!this.#recorded.has(key)) recorder.add('seen', { user, session })
      this.#recorded.add(key)
      if (session.state === 'Active' && !this.#tabs.has(session.id)) {
        this.#tabs.set(session.id, new Tab(this.#client, session.id))
      }
    }
    for (const [id, tab] of this.#tabs) {
      if (this.#sessions.some((each) => each.id === id && !isFinal(each.state))) continue
      tab.close()
      this.#tabs.delete(id)
    }
    return true
  }

  /** Works in all open tabs. */
  use(): void {
    for (const tab of this.#tabs.values()) tab.use()
  }

  /** Makes a change that fits the last list, or none. */
  async act(): Promise<void> {
    const random = this.#random
    const lost = this.#sessions.find(({ state }) => state === 'Lost')
    if (lost !== undefined && random.chance(25)) return this.#restart(lost)
    const hasRoom = this.#sessions.length < MAX_SESSIONS
    if (this.#unanswered !== undefined || (hasRoom && random.chance(40))) return this.#start()
    if (this.#sessions.length === 0) return
    const session = random.pick(this.#sessions)
    if (isFinal(session.state)) {
      return random.chance(50) ? this.#restart(session) : this.stop(session)
    }
    if (random.chance(10)) return this.stop(session)
    if (random.chance(30)) return this.#rename(session)
  }

  /** Stops a session, or removes it if it has ended. */
  async stop({ id }: SeenSession): Promise<void> {
    const path = `/sessions/${id}?force=${this.#random.chance(20)}`
    await this.#client.change({ action: 'stop', target: id }, 'DELETE', path)
  }

  async #start(): Promise<void> {
    const name = (this.#unanswered ??= this.#newName())
    const { status } = await this.#client.change(
      { action: 'start', target: '', name },
      'POST',
      '/sessions',
      { body: { ide: 'jupyterlab', name }, headers: { 'idempotency-key': name } },
    )
    if (status > 0 && status < 500) this.#unanswered = undefined
  }

  async #restart({ id }: SeenSession): Promise<void> {
    await this.#client.change({ action: 'restart', target: id }, 'POST', `/sessions/${id}/restart`)
  }

  async #rename({ id }: SeenSession): Promise<void> {
    const name = this.#newName()
    await this.#client.change({ action: 'rename', target: id, name }, 'PATCH', `/sessions/${id}`, {
      body: { name },
    })
  }

  #newName(): string {
    return `session-${this.#client.user}-${++this.#names}`
  }
}
