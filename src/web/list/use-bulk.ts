import { useEffect, useRef, useState } from 'react'
import { ApiError } from '../api/api.ts'
import { showProblem } from '../shell/show-problem.ts'
import type { Bulk, Item } from './bulk.ts'

/** An item for which a bulk action failed, with the server's message. */
interface BulkFailure<T> {
  readonly item: T
  readonly message: string
}

export interface BulkRun<T, A extends string> {
  readonly action: A
  readonly total: number
  readonly done: number
  readonly failures: readonly BulkFailure<T>[]
}

// The request limit is per minute.
const WAIT_MS = 5000
const MAX_WAITS = 15
// Few at a time, to leave capacity for other users.
const AT_ONCE = 4

/** Runs a bulk action. If the dialog was closed, shows failures as a notification. */
export function useBulk<T extends Item, A extends string>(
  bulk: Bulk<T, A>,
): {
  run: BulkRun<T, A> | null
  start: (action: A, targets: readonly T[]) => Promise<BulkRun<T, A>>
  leave: () => void
} {
  const [run, setRun] = useState<BulkRun<T, A> | null>(null)
  const watched = useRef(false)
  useEffect(() => () => void (watched.current = false), [])

  const start = async (action: A, targets: readonly T[]): Promise<BulkRun<T, A>> => {
    let now: BulkRun<T, A> = { action, total: targets.length, done: 0, failures: [] }
    const show = (next: BulkRun<T, A>): void => {
      now = next
      if (watched.current) setRun(next)
    }
    watched.current = true
    show(now)
    await inParallel(targets, AT_ONCE, async (item) => {
      // It may have ended since it was selected.
      const failure = bulk.isMeant(action, bulk.latest(item))
        ? await failureOf(() => patiently(() => bulk.act(action, item)))
        : null
      const failures =
        failure === null ? now.failures : [...now.failures, { item, message: failure }]
      show({ ...now, done: now.done + 1, failures })
    })
    if (!watched.current && now.failures.length > 0) {
      const names = now.failures.map(({ item, message }) => `${bulk.labelOf(item)}: ${message}`)
      showProblem(`${names.length} of ${now.total} failed`, new Error(names.join(' ')))
    }
    return now
  }
  const leave = (): void => {
    watched.current = false
    setRun(null)
  }
  return { run, start, leave }
}

/** Retries `work` while the server returns 429 (too many requests). */
async function patiently(work: () => Promise<void>): Promise<void> {
  for (let waits = 0; ; waits += 1) {
    try {
      return await work()
    } catch (error) {
      const busy = error instanceof ApiError && error.status === 429
      if (!busy || waits === MAX_WAITS) throw error
      await new Promise((resolve) => setTimeout(resolve, WAIT_MS))
    }
  }
}

async function failureOf(work: () => Promise<void>): Promise<string | null> {
  try {
    await work()
    return null
  } catch (error) {
    return error instanceof Error ? error.message : 'Unknown error.'
  }
}

/** Calls `work` for each item in order, at most `limit` at a time, and waits for all. `work` must not throw. */
export async function inParallel<T>(
  items: readonly T[],
  limit: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const waiting = [...items]
  const worker = async (): Promise<void> => {
    for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) await work(item)
  }
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, worker))
}
