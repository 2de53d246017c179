import { existsSync, readFileSync } from 'node:fs'
import t from 'tap'

t.test('each feature of a back end has a test, or is not offered', async (t) => {
  const page = readFileSync(new URL('../../docs/reference/supported.md', import.meta.url), 'utf8')
  const rows = page.split('## Features by back end')[1]?.match(/^\|.*/gm)?.slice(2) ?? []
  const cells = rows
    .flatMap((row) => row.split('|').slice(2, -1))
    .map((cell) => cell.trim().replaceAll('`', ''))
  t.ok(cells.length > 0)
  const hasTest = (cell: string) => existsSync(new URL(`../${cell}.test.ts`, import.meta.url))
  t.strictSame(
    cells.filter((cell) => !cell.startsWith('not offered') && !hasTest(cell)),
    [],
  )
})
