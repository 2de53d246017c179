import { NativeSelect } from '@mantine/core'
import { useMemo, useState, type ReactNode } from 'react'
import { Notes } from '../notes.tsx'
import shared from '../view.module.css'
import { guessSeparator } from './guess-separator.ts'
import { parseTable } from './parse-table.ts'
import { isSeparator, type Separator, SEPARATORS, type TextStart } from './records.ts'
import { TableView } from './table-view.tsx'
import styles from './table.module.css'

const CHOICES = Object.entries(SEPARATORS).map(([value, label]) => ({ value, label }))

/** A text as a table, with fields for its separator and its headings. */
export function TextTableView({
  start,
  extension,
  notes,
}: {
  start: TextStart
  extension: string
  /** Warnings about the text itself. */
  notes: readonly string[]
}): ReactNode {
  const [chosen, setChosen] = useState<Separator>()
  const [headingLine, setHeadingLine] = useState<number>()
  const guessed = useMemo(() => guessSeparator(start, extension), [start, extension])
  const separator = chosen ?? guessed
  const table = useMemo(
    () => parseTable(start, { separator, headingLine }),
    [start, separator, headingLine],
  )
  const lines = table.firstLines.map((line) => ({ value: String(line), label: `Line ${line}` }))
  return (
    <>
      <NativeSelect
        label="Separator"
        data={CHOICES}
        value={separator}
        onChange={({ currentTarget: { value } }) => isSeparator(value) && setChosen(value)}
      />
      <NativeSelect
        label="Headings"
        data={[{ value: '0', label: 'None' }, ...lines]}
        value={String(table.headingLine)}
        onChange={({ currentTarget: { value } }) => setHeadingLine(Number(value))}
      />
      <div className={shared['content']}>
        <Notes notes={notes} />
        {table.preamble.length > 0 && (
          <pre
            className={styles['preamble']}
            tabIndex={0}
            role="region"
            aria-label="Lines above the table"
          >
            {table.preamble.join('\n')}
          </pre>
        )}
        {table.rows.length === 0 && !start.isWhole && (
          <Notes notes={['The first row does not end within the part that this page loads.']} />
        )}
        <TableView table={table} />
      </div>
    </>
  )
}
