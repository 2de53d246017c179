import type { ReactNode } from 'react'
import { FinePrint } from '../shell/texts.ts'

/** A line in a row that names a program or environment with its path. A long path breaks anywhere. */
export function PathNote({ title, path }: { title: string; path: string }): ReactNode {
  return (
    <FinePrint lineClamp={2} title={path} style={{ overflowWrap: 'anywhere' }}>
      {title} · {path}
    </FinePrint>
  )
}
