import { useState, type ReactNode } from 'react'
import { ValueSelect } from '../../../shell/value-select.tsx'
import { NotLoaded, useFileQuery } from '../file-query.tsx'
import { MIB, openRanged } from '../ranged-file.ts'
import { TableView } from '../table/table-view.tsx'
import styles from '../view.module.css'
import { openWorkbook, type Sheet } from './open-workbook.ts'
import { readSheet } from './read-sheet.ts'

const MAX_LOADED_BYTES = 128 * MIB

export function WorkbookView({ path }: { path: string }): ReactNode {
  const [chosen, setChosen] = useState<number>()
  const query = useFileQuery(path, 'sheets', async (readPart) => {
    const { sheets } = await openWorkbook(await openRanged(readPart, MAX_LOADED_BYTES))
    return sheets
  })
  const sheets = query.data
  if (sheets === undefined) return <NotLoaded query={query} />
  const index =
    chosen ??
    Math.max(
      0,
      sheets.findIndex(({ isHidden }) => !isHidden),
    )
  const sheet = sheets[index]
  return (
    <div className={styles['viewer']}>
      <ValueSelect
        label="Sheet"
        data={sheets.map(({ name, isHidden }, n) => ({
          value: n,
          label: isHidden ? `${name} (hidden)` : name,
        }))}
        value={index}
        onChange={setChosen}
      />
      <div className={styles['content']}>{sheet && <SheetView path={path} sheet={sheet} />}</div>
    </div>
  )
}

/** Opens the file again, because the requests of a query end with that query. */
function SheetView({ path, sheet }: { path: string; sheet: Sheet }): ReactNode {
  const query = useFileQuery(path, `sheet ${sheet.name}`, async (readPart) => {
    const workbook = await openWorkbook(await openRanged(readPart, MAX_LOADED_BYTES))
    const current = workbook.sheets.find(({ name }) => name === sheet.name)
    if (current === undefined) throw new Error(`the sheet ${sheet.name} is missing`)
    return readSheet(workbook, current)
  })
  return query.data === undefined ? <NotLoaded query={query} /> : <TableView table={query.data} />
}
