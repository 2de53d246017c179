import t from 'tap'
import { DEFAULT_ID } from '../../../src/environments/language-version.ts'
import type { EnvironmentDeps } from '../../../src/jobs/requests/expected-programs.ts'
import {
  changesEnvironment,
  environmentRecorder,
} from '../../../src/jobs/schedules/kept-environment.ts'
import type { JobRequest } from '../../../src/jobs/workbench-job.ts'
import { request } from './fixtures/schedules.ts'

const VERSIONS = [
  { language: 'python', id: '/python', version: '4.1.0' },
  { language: 'r', id: '/opt/R/4.1', version: '4.1.0' },
  { language: 'r', id: '/opt/R/4.2', version: '4.2.0' },
]

/** Returns what the account prints for a folder with a `.venv` and an R. */
const printed = (r = '/opt/R/4.2', version = '4.1.0') =>
  [
    'A greeting: atelier-environment /wrong',
    'A greeting: atelier-r /wrong',
    'atelier-environment /home/ann/.venv',
    `atelier-r ${r}`,
    'atelier-program Python 4.2.0 at /python',
    `atelier-program R ${version} at ${r}`,
  ].join('\n')

/** Returns the Python, environment and R that a schedule keeps. Without `output`, the account must not be asked. */
async function kept(changes: Partial<JobRequest>, output?: string) {
  const deps = {
    runAs: async () => output ?? Promise.reject(new Error('The account was asked.')),
    ides: { rPaths: { paths: [], modules: [] } },
    // The R of a folder may be newer than the last scan.
    versions: { list: async (_user: string, { rescan = false }) => (rescan ? VERSIONS : []) },
  } as unknown as EnvironmentDeps
  const { python, keptEnvironment, r } = await environmentRecorder(deps)('ann', request(changes))
  return [python, keptEnvironment, r]
}

t.test('keeps what the folder decides, for the languages of the job', async (t) => {
  for (const [changes, expected] of [
    [{ kind: 'shell' }, [null, '/home/ann/.venv', '/opt/R/4.2']],
    [{ kind: 'python' }, [null, '/home/ann/.venv', null]],
    [{ kind: 'python', python: DEFAULT_ID }, [null, '/home/ann/.venv', null]],
    [{ kind: 'r' }, [null, '', '/opt/R/4.2']],
    [{ python: '/chosen' }, ['/chosen', '', '/opt/R/4.2']],
    [{ r: '/chosen' }, [null, '/home/ann/.venv', '/chosen']],
  ] as const)
    t.strictSame(await kept(changes, printed()), expected, JSON.stringify(changes))
})

t.test('does not ask the account about a command, or if the user has chosen', async (t) => {
  t.strictSame(await kept({ script: null, command: 'date', kind: 'command' }), [null, '', null])
  t.strictSame(await kept({ python: '/p', r: '/r', keptEnvironment: '/old' }), ['/p', '', '/r'])
  t.strictSame(await kept({ kind: 'r', r: '/r' }), [null, '', '/r'])
})

t.test('keeps the default programs if the folder has none of its own', async (t) => {
  const output = 'atelier-environment \natelier-program R 4.1.0 at /usr/bin/R'
  t.strictSame(await kept({}, output), [null, '', null])
})

t.test('finds an R that is listed under another path by its version', async (t) => {
  t.equal((await kept({}, printed('/link')))[2], '/opt/R/4.1')
  t.equal((await kept({}, printed('/link', '3.0.0')))[2], null)
  t.equal((await kept({}, 'atelier-environment \natelier-r /link'))[2], null)
})

t.test('fails without a valid answer, unless the job runs in another cluster', async (t) => {
  for (const output of ['', 'atelier-environment relative', 'atelier-environment /a\tb'])
    await t.rejects(kept({}, output), { code: 'LAUNCHER_UNAVAILABLE', message: /home directory/ })
  t.strictSame(await kept({ cluster: 'slurm' }, ''), [null, '', null])
})

t.test('only another Python, kind or folder changes the environment', async (t) => {
  const changes = (edit: Partial<JobRequest>) => changesEnvironment(request(), request(edit))
  const others = [
    { python: '/p' },
    { kind: 'r' },
    { script: '/b/a.sh' },
    { workingDirectory: '/b' },
  ] as const
  t.strictSame(others.map(changes), [true, true, true, true])
  t.notOk(changes({ script: '/home/ann/other.sh', args: ['1'] }))
  const withDefault = request({ python: DEFAULT_ID })
  t.ok(changesEnvironment(withDefault, withDefault), 'choosing the default again renews it')
})
