import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { Task } from '../../system/task.ts'
import type { Kept, KeptContent, KeptDeps } from '../kept-credentials.ts'
import { ticketTimes } from './ticket-times.ts'

const KINIT_MS = 20_000

interface TicketsDeps extends KeptDeps {
  /** Returns the name of the credential of kind kerberos; undefined if the site has none. */
  readonly named: () => string | undefined
  readonly log: Log
}

/** Keeps the Kerberos ticket of each user's last password sign-in. As a task, it renews tickets after half of their life. */
export class Tickets implements Task {
  readonly name = 'renew-tickets'
  readonly period = 10_000
  readonly #deps: TicketsDeps

  constructor(deps: TicketsDeps) {
    this.#deps = deps
  }

  get isEnabled(): boolean {
    return this.#deps.named() !== undefined
  }

  /** Stores the credential cache of a sign-in. Never throws, because the user can work without it. */
  async keep(user: string, cache: Buffer): Promise<void> {
    const { store, named, log } = this.#deps
    const [name, content] = [named(), await this.#contentOf(cache)]
    if (name === undefined || content === undefined) return
    await store.put(user, name, content).catch((error: unknown) => {
      log.warn({ err: error, user }, 'cannot store a Kerberos ticket')
    })
  }

  /** Returns the user's credential cache. Throws NOT_CONNECTED, CONNECTION_LAPSED and DATABASE_UNAVAILABLE. */
  async cacheOf(user: string, name: string): Promise<Buffer> {
    const kept = await this.#deps.store.find(user, name)
    const cache = kept && (await this.#open(kept))
    if (cache !== undefined && Number(ticketTimes(cache)?.end) > Date.now()) return cache
    const advice = 'Sign in to Atelier again with your Kerberos password.'
    throw kept === undefined
      ? new AtelierError('NOT_CONNECTED', `You have no Kerberos ticket. ${advice}`)
      : new AtelierError('CONNECTION_LAPSED', `Your Kerberos ticket has expired. ${advice}`)
  }

  /** After a failure the hold stays, so the next attempt follows half a minute later. */
  async run(signal: AbortSignal): Promise<void> {
    const { store, named, log } = this.#deps
    const name = named()
    for (const kept of name === undefined ? [] : await store.due(name)) {
      if (signal.aborted || !(await store.hold(kept))) continue
      const cache = await this.#open(kept)
      if (cache === undefined || Number(ticketTimes(cache)?.end) <= Date.now()) {
        await store.update(kept.id, { sealed: null, renewAt: null, endsAt: new Date() })
        continue
      }
      try {
        const content = await this.#contentOf(await renewed(cache))
        if (content !== undefined) await store.update(kept.id, content)
      } catch (error) {
        log.warn({ err: error, user: kept.user }, 'cannot renew a Kerberos ticket')
      }
    }
  }

  async #open({ sealed }: Kept): Promise<Buffer | undefined> {
    const text = sealed === null ? undefined : await this.#deps.seal.open(sealed)
    return text === undefined ? undefined : Buffer.from(text, 'base64')
  }

  async #contentOf(cache: Buffer): Promise<KeptContent | undefined> {
    const times = ticketTimes(cache)
    if (times === undefined) return undefined
    const { start, end, lastEnd } = times
    const renewAt = lastEnd > end ? new Date((start.getTime() + end.getTime()) / 2) : null
    return {
      sealed: await this.#deps.seal.seal(cache.toString('base64')),
      renewAt,
      endsAt: lastEnd,
    }
  }
}

async function renewed(cache: Buffer): Promise<Buffer> {
  const folder = await mkdtemp(join(tmpdir(), 'atelier-ticket-'))
  try {
    const file = join(folder, 'cache')
    await writeFile(file, cache, { mode: 0o600 })
    await execa('kinit', ['-R', '-c', `FILE:${file}`], { stdin: 'ignore', timeout: KINIT_MS })
    return await readFile(file)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}
