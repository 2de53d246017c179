import { useMemo, useState } from 'react'
import type { SessionView } from '../api/session-view.ts'
import { sortWord } from '../list/sort.ts'
import { heldOrder, ordered, type SessionSort } from './session-sort.ts'

/** Props of an element that freeze the order while the pointer is over it. */
export interface HoldProps {
  readonly onPointerEnter: () => void
  readonly onPointerLeave: () => void
}

/** Sorts the sessions, but keeps the order while the pointer is over them, so that no click hits the wrong row. */
export function useHeldOrder(
  sessions: readonly SessionView[],
  sort: SessionSort,
): { shown: readonly SessionView[]; hold: HoldProps } {
  const [held, setHeld] = useState<{ word: string; ids: readonly string[] } | null>(null)
  const word = sortWord(sort)
  const shown = useMemo(() => {
    const list = ordered(sessions, sort)
    return held?.word === word ? heldOrder(list, held.ids) : list
  }, [sessions, sort, held, word])
  return {
    shown,
    hold: {
      onPointerEnter: () => setHeld({ word, ids: shown.map(({ id }) => id) }),
      onPointerLeave: () => setHeld(null),
    },
  }
}
