import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { readGossipKeys } from '../../src/wiring/files.ts'

t.test('reads gossip keys in the order of their file', async (t) => {
  const file = join(t.testdir(), 'keys')
  const keys = [1, 2].map((byte) => Buffer.alloc(32, byte).toString('base64'))
  writeFileSync(file, `# new\n${keys[0]}\n\n${keys[1]}\n`, { mode: 0o600 })
  t.strictSame(
    readGossipKeys(file, 'atelier').map((key) => key[0]),
    [1, 2],
  )
  writeFileSync(file, `${keys[0]}\nrubbish\n`)
  t.throws(() => readGossipKeys(file, 'atelier'), /keys, line 2: expected a key of 32 bytes/)
  writeFileSync(file, '# none\n')
  t.throws(() => readGossipKeys(file, 'atelier'), /contains no key.*openssl rand/)
  chmodSync(file, 0o644)
  t.throws(() => readGossipKeys(file, 'atelier'), /Other users can read .*chmod 6[04]0/)
})
