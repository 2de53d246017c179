import t from 'tap'
import { withSettings } from '../../src/setup/edit-toml.ts'

t.test('sets keys, and keeps comments, line ends and other tables', async (t) => {
  const text = '# mine\r\n[a] # first\r\nx = [\r\n 1,\r\n] # old\r\n\r\n[b]\r\n# empty\r\n'
  t.equal(
    withSettings(text, { a: { x: 2, y: 'z' }, b: { on: true }, c: { n: 1 } }),
    '# mine\r\n[a] # first\r\nx = 2 # old\ny = "z"\r\n\r\n[b]\non = true\r\n# empty\n\n[c]\nn = 1\n',
  )
  t.equal(withSettings(text, {}), text)
})

t.test('refuses a table that is inline or has dotted keys', async (t) => {
  for (const text of ['a = { x = 1 }\n', 'a.x = 1\n'])
    t.equal(withSettings(text, { a: { y: 2 } }), undefined, text)
})

t.test('changes only the keys that differ from the earlier settings', async (t) => {
  const before = { a: { x: 1, y: 1, z: 1 }, profiles: { small: { cpus: 1 } } }
  const text = '[a]\nx = 5 # edited\ny = 1\nz = 1\nown = 1\n\n[profiles.small]\ncpus = 1\n'
  t.equal(
    withSettings(text, { a: { x: 1, y: 2 }, limits: { '*': { jobs: 3 } } }, before),
    '[a]\nx = 5 # edited\ny = 2\nown = 1\n\n[limits."*"]\njobs = 3\n',
  )
  t.equal(withSettings('a.x = 1\n', { a: { x: 2 } }), 'a.x = 2\n')
})
