import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t from 'tap'
import { SUITE } from '../../../src/launcher/conformance/suite.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import {
  conformance,
  LOCAL,
  passes,
  PROJECT,
} from '../../launcher/conformance/fixtures/conformance.ts'
import { blocks } from '../../launcher/conformance/fixtures/document.ts'
import { startGridEngine } from './fixtures/grid-engine.ts'

/** An idle cluster may start a job before it can be canceled. */
const LACKS = ['cancel']
/** Grid Engine starts jobs once a second, so the checks mostly wait. */
const AT_ONCE = 4

const { name } = await makeAccount(t)
const { configFile, commands } = await startGridEngine(t)

t.test('the plugin for Grid Engine conforms, and can run sessions', async (t) => {
  const plugin = [...LOCAL.slice(0, -1), 'grid-engine']
  const reports = await Promise.all(
    Array.from({ length: AT_ONCE }, (_, share) => {
      const names = SUITE.map((check) => check.name).filter((_name, at) => at % AT_ONCE === share)
      const options = ['--config-file', configFile, '--user', name, '--only', ...names]
      return conformance([], plugin, ...options)
    }),
  )
  const [first] = reports
  if (first === undefined) throw new Error('no check has run')
  passes(t, { ...first, checks: reports.flatMap(({ checks }) => checks) }, LACKS)
  t.ok(reports.some(({ sessions }) => sessions?.supported))
})

t.test('the short plugin of the manual runs jobs and sessions', async (t) => {
  const folder = await dataDirectory(t)
  const file = join(folder, 'plugin.mjs')
  writeFileSync(file, blocks('js').join(''), { mode: 0o755 })
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(PROJECT, join(folder, 'node_modules/atelier'))
  const plugin = ['env', '--', `PATH=${commands}:${dirname(process.execPath)}:/usr/bin:/bin`, file]
  const only = ['output-stdout', 'kill', 'suspend-resume', 'session', 'restart-killed']
  const { checks } = await conformance([], plugin, '--user', name, '--only', ...only)
  const ran = checks.filter(({ result }) => result !== 'skipped')
  t.equal(ran.length, only.length)
  t.strictSame(
    ran.filter(({ result }) => result !== 'pass'),
    [],
  )
})
