import type { ComponentType } from 'react'

export interface BulkWords {
  readonly button: string
  readonly doing: string
  /** Follows the number of items that succeeded, such as `removed`. */
  readonly done: string
  /** Says what the action does, as a sentence. */
  readonly outcome: string
  /** True if unsaved results may be lost. */
  readonly isDangerous: boolean
  readonly isRed: boolean
}

export interface Item {
  readonly id: string
}

/** The bulk actions for a kind of item, with their texts. */
export interface Bulk<T extends Item, A extends string = string> {
  /** The name of one item, such as `session`. */
  readonly noun: string
  readonly actions: readonly A[]
  readonly words: Readonly<Record<A, BulkWords>>
  readonly labelOf: (item: T) => string
  /** True if the action applies to the item in its current state. */
  readonly isMeant: (action: A, item: T) => boolean
  /** Returns the percentage of a processor that the item uses; null if it is not computing. */
  readonly computes: (item: T) => number | null
  /** Says below the name of an item what a dangerous action would end. */
  readonly Details?: ComponentType<{ readonly item: T }>
  /** Returns the newest known version of an item. */
  readonly latest: (item: T) => T
  /** Runs the action on one item; throws the errors of the API. */
  readonly act: (action: A, item: T) => Promise<void>
}

/** Formats a number of items: `1 session`, `12 sessions`. */
export function counted(noun: string, count: number): string {
  return count === 1 ? `1 ${noun}` : `${count} ${noun}s`
}
