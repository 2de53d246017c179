import { nanoid } from 'nanoid'
import type { RunningAttempt } from '../../system/pam/running-attempt.ts'

/** A sign-in attempt that waits for its user. */
export interface Conversation {
  /** The name as the user typed it. */
  readonly user: string
  readonly remoteHost: string
  readonly running: RunningAttempt
  /** False if the user has only seen messages. */
  readonly hasPrompt: boolean
}

/** Keeps sign-in attempts between two requests of their users, for a limited time and in a limited number. */
export class Conversations {
  readonly #limit: number
  readonly #max: number
  /** Sorted by time, oldest first. */
  readonly #waiting = new Map<string, Conversation & { readonly timeout: NodeJS.Timeout }>()
  #isClosed = false

  /** `limit` is in ms. `most` is small, because each attempt has a process. */
  constructor({ limit, most = 64 }: { readonly limit: number; readonly most?: number }) {
    this.#limit = limit
    this.#max = most
  }

  /** Returns the secret with which the user can continue once. */
  keep(conversation: Conversation): string {
    const id = nanoid()
    const timeout = setTimeout(() => this.#abandon(id), this.#limit)
    this.#waiting.set(id, { ...conversation, timeout })
    if (this.#isClosed) this.#abandon(id)
    else if (this.#waiting.size > this.#max) this.#abandon(this.#oldestOfBusiestAddress())
    return id
  }

  /** Removes and returns a conversation. The name must match, because nodes count wrong answers by this name. */
  take(id: string, user: string): Conversation | undefined {
    return this.#waiting.get(id)?.user === user ? this.#remove(id) : undefined
  }

  /** Abandons all conversations, and later ones too. */
  close(): void {
    this.#isClosed = true
    for (const id of this.#waiting.keys()) this.#abandon(id)
  }

  /** Chooses so that a client with many attempts displaces only its own. */
  #oldestOfBusiestAddress(): string {
    const byAddress = Map.groupBy(this.#waiting, ([, { remoteHost }]) => remoteHost)
    const [busiest] = [...byAddress.values()].toSorted((a, b) => b.length - a.length)
    return busiest?.[0]?.[0] ?? ''
  }

  #abandon(id: string): void {
    this.#remove(id)?.running.abandon()
  }

  #remove(id: string): Conversation | undefined {
    const found = this.#waiting.get(id)
    this.#waiting.delete(id)
    clearTimeout(found?.timeout)
    return found
  }
}
