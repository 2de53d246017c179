import { setTimeout as delay } from 'node:timers/promises'
import { Random } from '../random.ts'
import type { Site } from '../site/site.ts'
import type { Client } from './client.ts'
import { useSession } from './tab.ts'
import { UserJobs } from './user-jobs.ts'
import { UserSessions } from './user-sessions.ts'

/** The time between two steps of each activity, in ms. */
const STEP_MS = 1000
/** A token is checked until its user has this many newer ones. */
const KEPT_TOKENS = 3

interface Token {
  readonly id: string
  readonly name: string
  readonly token: string
}

/** A simulated user, who works in sessions, submits jobs, and creates and revokes API tokens. */
export class User {
  readonly client: Client
  readonly sessions: UserSessions
  readonly jobs: UserJobs
  readonly #random: Random
  #tokens: readonly Token[] = []
  #tokenCount = 0

  constructor(client: Client, site: Site, seed: number) {
    const { user } = client
    this.client = client
    this.#random = new Random(seed, user)
    this.sessions = new UserSessions(client, new Random(seed, `sessions of ${user}`))
    this.jobs = new UserJobs({
      client,
      random: new Random(seed, `jobs of ${user}`),
      home: site.homes.get(user)?.path ?? '',
      witness: site.witness,
    })
  }

  /** The newest tokens, including revoked ones. */
  get tokens(): readonly Token[] {
    return this.#tokens
  }

  /** Watches the list and works in the open sessions until the signal. Sometimes asks for the session of another user. */
  async watch(signal: AbortSignal, everybody: readonly User[]): Promise<void> {
    const trespass = async () => {
      const others = everybody.filter((user) => user !== this).flatMap((user) => user.sessions.all)
      if (others.length > 0) await useSession(this.client, this.#random.pick(others).id)
    }
    await Promise.all([
      repeat(signal, STEP_MS, () => this.sessions.refresh()),
      repeat(signal, STEP_MS, async () => this.sessions.use()),
      repeat(signal, 4 * STEP_MS, trespass),
    ])
  }

  /** Makes changes until the signal, and resolves when the last one has ended. */
  async work(signal: AbortSignal): Promise<void> {
    await Promise.all([
      repeat(signal, STEP_MS, () => this.sessions.act()),
      repeat(signal, STEP_MS, () => this.jobs.act()),
      repeat(signal, 8 * STEP_MS, () => this.#changeToken()),
    ])
  }

  async #changeToken(): Promise<void> {
    const { client } = this
    if (this.#tokens.length > 0 && this.#random.chance(50)) {
      const { id, name } = this.#random.pick(this.#tokens)
      await client.change({ action: 'revoke-token', target: name }, 'DELETE', `/tokens/${id}`)
      return
    }
    const name = `token-${client.user}-${++this.#tokenCount}`
    const { status, body } = await client.change<Token>(
      { action: 'create-token', target: name },
      'POST',
      '/tokens',
      { body: { name, scopes: ['read'], expiresInDays: null } },
    )
    if (status === 201) this.#tokens = [...this.#tokens, body].slice(-KEPT_TOKENS)
  }
}

async function repeat(
  signal: AbortSignal,
  ms: number,
  step: () => Promise<unknown>,
): Promise<void> {
  while (!signal.aborted) {
    await Promise.all([step(), delay(ms, undefined, { signal }).catch(() => undefined)])
  }
}
