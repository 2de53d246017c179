import t from 'tap'
import { nearest } from '../../../src/config/diagnostics/nearest.ts'

const KEYS = ['server.port', 'server.host', 'sessions.idle_after_seconds', 'log.level']

t.test('suggests the most similar key', (t) => {
  const cases: [word: string, meant: string | undefined][] = [
    ['server.prot', 'server.port'],
    ['sever.port', 'server.port'],
    ['port', 'server.port'],
    ['session.idle_after_seconds', 'sessions.idle_after_seconds'],
    ['log.levle', 'log.level'],
    ['database.level', 'log.level'],
    ['completely.different', undefined],
    ['', undefined],
  ]
  for (const [word, meant] of cases) t.equal(nearest(word, KEYS), meant, word)
  t.equal(nearest('server.port', []), undefined)
  t.end()
})
