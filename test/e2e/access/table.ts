import { readFileSync } from 'node:fs'

/** The columns of the table that say what a client gets. */
export const COLUMNS = ['owner', 'other', 'admin', 'locked', 'token', 'stranger'] as const

export type Column = (typeof COLUMNS)[number]

/** A request of access-table.txt, with what each client gets. */
export interface Row {
  readonly cells: Readonly<Record<Column, string>>
  readonly scope: string
  readonly method: string
  /** The path, or the URL of a web app. Like `body`, it may contain `{values}`. */
  readonly target: string
  readonly body: string | undefined
  /** True in the sections `[routers]`. */
  readonly isOfRouter: boolean
}

/** Reads the rows of access-table.txt. */
export function readTable(): readonly Row[] {
  const text = readFileSync(new URL('access-table.txt', import.meta.url), 'utf8')
  const rows: Row[] = []
  let section = ''
  for (const line of text.split('\n')) {
    if (line.startsWith('[')) section = line
    if (/^(?:$|#|\[|owner )/.test(line)) continue
    const words = line.split(/ +/)
    const cells = Object.fromEntries(COLUMNS.map((column, at) => [column, words[at]]))
    const [scope = '', method = '', target = '', ...body] = words.slice(COLUMNS.length)
    rows.push({
      cells: cells as Row['cells'],
      scope,
      method,
      target,
      body: body.join(' ').replace(/\\n$/, '\n') || undefined,
      isOfRouter: section === '[routers]',
    })
  }
  return rows
}

/** True for a cell in which the server does what the request asks. */
export function isSuccess(cell: string): boolean {
  return /^[123]|^page$/.test(cell)
}
