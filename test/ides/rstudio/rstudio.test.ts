import assert from 'node:assert/strict'
import { fc } from '../../fixtures/properties.ts'
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { Ides } from '../../../src/ides/ides.ts'
import { optionsIn } from '../../../src/ides/rstudio/server-installation.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { placeRServer } from '../../fixtures/sessions/rserver.ts'

async function directoryFor(t: Test): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'rserver-'))
  t.teardown(() => rm(directory, { recursive: true, force: true }))
  await chmod(directory, 0o755)
  return directory
}

const context = { sessionId: 'i', prefix: '/s/i', home: '/', secret: 'x' }

async function statusOf(ides: Ides) {
  return (await ides.list()).find(({ name }) => name === 'rstudio')
}

t.test('finds RStudio Server, or says what to install', async (t) => {
  const directory = await directoryFor(t)
  const rserver = await placeRServer(directory)
  const log = silent

  const there = new Ides({ directory, path: '', rserver, log })
  t.match(await statusOf(there), { state: 'installed', version: '2024.12.0+467', message: null })

  const inPath = new Ides({ directory, path: join(directory, 'bin'), log })
  t.match(await statusOf(inPath), { state: 'installed' })

  const none = new Ides({ directory, path: '', log })
  const message = /It is not installed\./
  t.match(await statusOf(none), {
    state: 'missing',
    version: null,
    message,
    mend: /ide install rstudio$/,
  })
  await t.rejects(none.get('rstudio').command(context), { code: 'IDE_MISSING', message })

  const wrong = new Ides({ directory, path: '', rserver: join(directory, 'none'), log })
  t.match(await statusOf(wrong), { state: 'missing', message: /ides\.rserver is .*none/ })

  await writeFile(rserver, '#!/bin/sh\nexit 1\n')
  t.match(await statusOf(there), { state: 'missing', message: /does not start.*rserver --help$/ })

  await writeFile(join(directory, 'VERSION'), '2023.06.1+524\n')
  await writeFile(rserver, '#!/bin/sh\necho "  --www-root-path arg"\n')
  t.match(await statusOf(there), {
    state: 'missing',
    message: /\(2023\.06\.1\+524\) does not support .* 2024\.12 or newer/,
  })
  await t.rejects(there.get('rstudio').command(context), { code: 'IDE_MISSING' })
})

t.test('reads the options in the help of a program that uses Boost', async (t) => {
  t.strictSame(
    [...optionsIn('Options:\n  -h [ --help ]   print\n  --www-socket arg\n    see --other\n')],
    ['help', 'www-socket'],
  )
})

t.test('reads only the listed options of a help text, not those in its prose', async () => {
  const name = fc.stringMatching(/^[a-z][a-z0-9-]{0,20}$/)
  const listed = fc.tuple(name, fc.constantFrom('  --', '--', '\t--')).map((pair) => ({
    name: pair[0],
    line: `${pair[1]}${pair[0]} arg (=1)  what it does, see --${pair[0]}x`,
  }))
  const prose = name.map((word) => ({ name: undefined, line: `Use ${word} with --${word} here` }))
  await fc.assert(
    fc.property(fc.array(fc.oneof(listed, prose)), fc.constantFrom('\n', '\r\n'), (lines, end) => {
      const names = lines.flatMap((each) => each.name ?? [])
      const help = lines.map(({ line }) => line).join(end)
      assert.deepEqual([...optionsIn(help)], [...new Set(names)])
    }),
  )
})
