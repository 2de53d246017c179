import { Text, VisuallyHidden } from '@mantine/core'
import type { ReactNode } from 'react'
import { Notes } from '../notes.tsx'
import { counted } from '../words.ts'
import { shownPart, type Table } from './table.ts'
import styles from './table.module.css'

const MAX_CHARACTERS = 500

/** A table with its notes and its size. */
export function TableView({ table }: { table: Table }): ReactNode {
  const { columns, rows, extent } = shownPart(table)
  return (
    <>
      <Notes notes={table.notes} />
      <Text size="sm" c="dimmed" mb="xs">
        {extent}
      </Text>
      {columns.length > 0 && (
        <div className={styles['scroll']} tabIndex={0} role="region" aria-label="Table">
          <table className={styles['table']}>
            <thead>
              <tr>
                <th scope="col">Row</th>
                {columns.map(({ name, type }, n) => (
                  <th key={n} scope="col">
                    {name.trim() === '' ? (
                      <VisuallyHidden>No name</VisuallyHidden>
                    ) : (
                      <Value value={name} />
                    )}
                    {type !== undefined && <small>{type}</small>}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.map(({ number, cells }, n) => (
                <tr key={n}>
                  <th scope="row">{number}</th>
                  {columns.map((_, column) => (
                    <td key={column}>
                      <Value value={cells[column]} />
                    </td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </>
  )
}

function Value({ value }: { value: string | null | undefined }): ReactNode {
  if (value === null) return <i>null</i>
  if (value === undefined || value.length <= MAX_CHARACTERS) return value
  return (
    <>
      {value.slice(0, MAX_CHARACTERS)}
      <i>… and {counted(value.length - MAX_CHARACTERS, 'more character')}</i>
    </>
  )
}
