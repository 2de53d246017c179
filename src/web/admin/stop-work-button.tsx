import type { QueryKey } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import { TinyButton } from '../shell/buttons.tsx'
import { StopWorkDialog } from './stop-work-dialog.tsx'
import { type StoppableWork, workName } from './work-words.ts'

/** The button that stops a user's session or job after a question. It then reloads the list with `listKey`. */
export function StopWorkButton({
  work,
  listKey,
}: {
  work: StoppableWork
  listKey: QueryKey
}): ReactNode {
  const [asking, setAsking] = useState(false)
  return (
    <>
      <TinyButton onClick={() => setAsking(true)} aria-label={`Stop ${workName(work)}`}>
        Stop…
      </TinyButton>
      <StopWorkDialog
        listKey={listKey}
        work={work}
        opened={asking}
        onClose={() => setAsking(false)}
      />
    </>
  )
}
