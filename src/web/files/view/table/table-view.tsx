import { VisuallyHidden } from '@mantine/core'
import type { ReactNode } from 'react'
import { Hint } from '../../../shell/texts.ts'
import { Notes } from '../notes.tsx'
import { formatLargeCount } from '../../../../system/formats/format-count.ts'
import { shownPart, type Table } from './table.ts'
import styles from './table.module.css'

const MAX_CHARACTERS = 500

export function TableView({ table }: { table: Table }): ReactNode {
  const { columns, rows, extent } = shownPart(table)
  return (
    <>
      <Notes notes={table.notes} />
      <Hint mb="xs">{extent}</Hint>
      {columns.length > 0 && (
        <div className={styles['scroll']} tabIndex={0} role="region" aria-label="Table">
          <table className={styles['table']}>
            <thead>
              <tr>
                <th scope="col">Row</th>
                {columns.map(({ name, type, isHidden }, n) => (
                  <th key={n} scope="col">
                    {name.trim() === '' ? (
                      <VisuallyHidden>No name</VisuallyHidden>
                    ) : (
                      <Value value={name} />
                    )}
                    {type !== undefined && <small>{type}</small>}
                    {isHidden && <small>hidden</small>}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.map(({ number, cells, isHidden }, n) => (
                <tr key={n}>
                  <th scope="row">
                    {number}
                    {isHidden && <small>hidden</small>}
                  </th>
                  {columns.map((each, column) => (
                    <td key={column} data-hidden={isHidden ?? each.isHidden}>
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
      <i>… and {formatLargeCount(value.length - MAX_CHARACTERS, 'more character')}</i>
    </>
  )
}
