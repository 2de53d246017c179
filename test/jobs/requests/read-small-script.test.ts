import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { execa } from 'execa'
import t from 'tap'
import type { RunAs } from '../../../src/environments/versions.ts'
import { jobRequest } from '../../../src/jobs/requests/job-request.ts'
import { readHead } from '../../../src/jobs/requests/read-script.ts'
import { readSmallScript } from '../../../src/jobs/requests/read-small-script.ts'
import { requireRunnable } from '../../../src/jobs/requests/require-runnable.ts'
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

t.test('the check of a submission reads its script in the same login', async (t) => {
  const folder = t.testdir({ 'a.sh': 'echo a\n', bin: { base64: '#!/bin/sh\necho b3RoZXI=' } })
  await execa('chmod', ['+x', join(folder, 'bin/base64')])
  const path = join(folder, 'a.sh')
  let logins = 0
  const counted: RunAs = (...args) => (logins++, runAs(...args))
  const versions = { choose: async () => ({}), list: async () => [] }
  const environment = { PATH: `${join(folder, 'bin')}:/usr/bin:/bin` }
  const deps = { runAs: counted, ides: {}, versions }
  const sent = requireRunnable(deps, 'ann', jobRequest({ script: path, environment }))
  await sent
  const files = {
    readSmall: (user: string) => readSmallScript(counted, user, path),
    open: () => Promise.reject(new Error('There is no file server.')),
  }
  const wanted = {
    user: 'ann',
    path,
    bytes: 99,
    patience: 2 ** 30,
    need: 'glance',
    retries: false,
  } as const
  const read = { kind: 'read', head: Buffer.from('echo a\n') }
  t.strictSame(await readHead(files, { ...wanted, sent }), read)
  t.equal(logins, 1)
  const hanging = new Promise<undefined>(() => undefined)
  const keepAlive = setInterval(() => undefined, 1000)
  t.teardown(() => clearInterval(keepAlive))
  t.strictSame(
    await readHead(files, { ...wanted, sent: hanging }),
    read,
    'if the check hangs, a shell reads it',
  )
})
