import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { execa } from 'execa'
import t from 'tap'
import type { RunAs } from '../../../src/environments/versions.ts'
import { readHead } from '../../../src/jobs/requests/read-script.ts'
import { readSmallScript } from '../../../src/jobs/requests/read-small-script.ts'
import { TEXT_BYTES } from '../../../src/jobs/requests/submitted-text.ts'

const runAs: RunAs = async (_user, script, env = {}) =>
  (await execa('sh', ['-c', script], { env, reject: false })).stdout

t.test('reads each byte of a file, whatever its name', async (t) => {
  const path = join(t.testdir(), `-a "b" $(c) 'ä'\n.sh`)
  for (const content of [Buffer.alloc(0), Buffer.from('a\r\n\n'), randomBytes(TEXT_BYTES)]) {
    writeFileSync(path, content)
    t.ok((await readSmallScript(runAs, 'ann', path))?.equals(content), `${content.length} bytes`)
  }
})

t.test('returns nothing unless it has read the whole file', async (t) => {
  const folder = t.testdir({ large: 'a'.repeat(TEXT_BYTES + 1), small: 'echo' })
  await execa('mkfifo', [join(folder, 'pipe')])
  for (const name of ['large', 'missing', 'pipe', '.'])
    t.equal(await readSmallScript(runAs, 'ann', join(folder, name)), undefined, name)
  const cut: RunAs = async (...args) => (await runAs(...args)).slice(0, -2)
  t.equal(await readSmallScript(cut, 'ann', join(folder, 'small')), undefined, 'cut output')
  const failing: RunAs = () => Promise.reject(new Error('The disk is full.'))
  t.equal(await readSmallScript(failing, 'ann', join(folder, 'small')), undefined, 'no shell')
})

t.test('a submission asks the file server only for what the shell has not read', async (t) => {
  const folder = t.testdir({ small: 'from the shell' })
  const files = {
    readSmall: (user: string, path: string) => readSmallScript(runAs, user, path),
    open: async () => ({ body: Readable.from([Buffer.from('from the server')]) }),
  }
  const wanted = {
    user: 'ann',
    bytes: 12,
    patience: 2 ** 30,
    need: 'glance',
    retries: false,
  } as const
  for (const [name, head] of [
    ['small', 'from the she'],
    ['other', 'from the ser'],
  ] as const) {
    const read = await readHead(files, { ...wanted, path: join(folder, name) })
    t.strictSame(read, { kind: 'read', head: Buffer.from(head) })
  }
})
