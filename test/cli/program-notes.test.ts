import t from 'tap'
import { programNotes } from '../../src/cli/jobs/program-notes.ts'

const r = { language: 'r', version: '4.5.3', path: '/a/R' } as const
const python = { language: 'python', version: '3.12.1', path: '/a/python3' } as const

t.test('warns of another version of R and of another environment of Python', async (t) => {
  const warnings = (...ofSession: Parameters<typeof programNotes>[1]) =>
    programNotes({ items: [r, python], project: { hasR: false } }, ofSession).filter((note) =>
      note.startsWith('Warning'),
    )
  t.strictSame(warnings({ ...r, path: '/b/R' }, python), [])
  t.match(warnings({ ...r, version: '4.2.2' }).join(), /runs R 4\.2\.2 .* --r /)
  t.match(warnings({ ...python, path: '/b/python3' }).join(), /\(\/b\/python3\).* --python /)
})
