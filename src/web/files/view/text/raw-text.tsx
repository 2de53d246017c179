import type { ReactNode } from 'react'
import type { TextStart } from '../table/records.ts'
import { extensionOf } from '../choose-view.ts'
import styles from '../view.module.css'
import { Code } from './code.tsx'

/** Browsers take seconds to lay out more. Only notebooks and HTML are loaded beyond this length. */
const MAX_CHARACTERS = 2 ** 20

/** A text as it is in the file. If it is cut, it ends with a whole line where possible, and with a mark. */
export function RawText({ start, name }: { start: TextStart; name: string }): ReactNode {
  const text = start.text.slice(0, MAX_CHARACTERS).replaceAll(/\r\n?/g, '\n')
  const isWhole = start.isWhole && start.text.length <= MAX_CHARACTERS
  const end = isWhole ? text.length : text.lastIndexOf('\n') + 1 || text.length
  return (
    <pre className={styles['panel']} tabIndex={0} role="region" aria-label={`Text of ${name}`}>
      <Code text={text.slice(0, end)} language={extensionOf(name) || name} />
      {!isWhole && <i>… (cut here; download the file for the rest)</i>}
    </pre>
  )
}
