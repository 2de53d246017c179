import { execFileSync } from 'node:child_process'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { onlyFields } from '../../../../src/launcher/service/job.ts'
import { submittedJob } from '../../../../src/launcher/service/plugin-requests.ts'
import { Latencies } from '../../../../src/launcher/plugins/kit/metrics.ts'
import {
  detailsOf,
  userOf,
  refuseUnsupported,
} from '../../../../src/launcher/plugins/kit/job-record.ts'
import { jobsResponse } from '../../../../src/launcher/plugins/kit/responses.ts'
import { networkResponse } from '../../../../src/launcher/plugins/local/plugin.ts'
import { JobCgroups } from '../../../../src/launcher/plugins/local/job-cgroups.ts'
import { plainJobs } from './fixtures/plain-jobs.ts'
import { TrackingCgroups } from '../../../../src/launcher/plugins/local/tracking-cgroups.ts'
import { LocalJobs } from '../../../../src/launcher/plugins/local/jobs.ts'
import {
  parsePluginConfig,
  readPluginConfig,
} from '../../../../src/launcher/plugins/kit/plugin-server.ts'
import { submittedProgram } from '../../../../src/launcher/plugins/kit/submitted-program.ts'
import { ACCOUNT, shortDirectory, SILENT, until } from '../../service/fixtures/launcher-fixture.ts'
import { strictly } from '../../../fixtures/strictly.ts'

t.test('a job has either an exe or a command', async (t) => {
  const program = (job: object) => submittedProgram({ ...submittedJob.parse({}), ...job })
  t.same(program({ exe: '/bin/ls', args: ['-l'] }), { exe: '/bin/ls', args: ['-l'] })
  t.match(program({ command: 'ls' }), strictly({ exe: '/bin/sh', args: ['-c', 'ls', 'sh'] }))
  t.throws(() => program({}), { errorCode: 2, message: /neither/ })
  t.throws(() => program({ exe: '/bin/ls', command: 'ls' }), { errorCode: 2, message: /both/ })
})

t.test('a command gets the arguments of its job unchanged', async (t) => {
  const job = submittedJob.parse({ command: "printf '<%s>' first\n", args: ['a  $b', ''] })
  const { exe, args } = submittedProgram(job)
  t.equal(execFileSync(exe, args, { encoding: 'utf8' }), '<first><a  $b><>')
})

t.test(
  'a job that needs an unsupported feature is refused, and the error names the feature',
  async (t) => {
    const refuse = (job: object) => () => refuseUnsupported(submittedJob.parse(job))
    t.doesNotThrow(refuse({}))
    t.throws(refuse({ container: { image: 'r' } }), {
      errorCode: 1,
      message: /does not support a container/,
    })
    t.throws(refuse({ mounts: [{ mountPath: '/data' }] }), { errorCode: 1, message: /mounts/ })
  },
)

t.test('users can start jobs only for themselves', async (t) => {
  const job = (user: string) => submittedJob.parse({ user })
  t.equal(userOf({ username: 'alice', job: job('') }), 'alice')
  t.equal(userOf({ username: '*', job: job('bob') }), 'bob')
  t.throws(() => userOf({ username: '*', job: job('') }), { errorCode: 2, message: /no user/ })
  t.throws(() => userOf({ username: 'alice', job: job('bob') }), {
    errorCode: 2,
    message: /alice cannot start jobs for bob/,
  })
})

t.test('the details of a job contain no secrets, and too much metadata is refused', async (t) => {
  const secret = { stdin: 'x', environment: [{ name: 'A', value: 'x' }] }
  const details = detailsOf(submittedJob.parse({ exe: '/bin/ls', instanceId: 'one', ...secret }))
  t.same(details, { exe: '/bin/ls', instanceId: 'one' })
  const metadata = { text: 'x'.repeat(70_000) }
  t.throws(() => detailsOf(submittedJob.parse({ metadata })), { errorCode: 2, message: /metadata/ })
})

t.test('a list of many jobs stays small, even if the jobs have very long arguments', async (t) => {
  const state = {
    id: 'a',
    name: '',
    user: 'u',
    uid: 1,
    tags: [],
    status: 'Running' as const,
  }
  const rest = { statusMessage: '', exitCode: null, pid: null, killRequested: false }
  const times = { submissionTime: '', lastUpdateTime: '', resourceProfile: '', resourceLimits: [] }
  const record = { ...state, ...rest, ...times, details: { args: ['x'.repeat(100_000)] } }
  const many = jobsResponse(
    Array.from({ length: 60 }, () => record),
    'Local',
    [],
  )
  t.ok(JSON.stringify(many).length < 100_000)
  t.match(jobsResponse([record], 'Local', []), strictly({ jobs: [{ args: [/^x+$/] }] }))
  t.same(onlyFields({ id: 'a', name: 'b', user: 'c' }, ['name']), { id: 'a', name: 'b' })
})

t.test('the endpoints of a job include its exposed ports', async (t) => {
  const exposedPorts = [{ targetPort: 80 }, { targetPort: 81, publishedPort: 8081 }]
  const endpoints = [/^unix:\/s$/, /^tcp:.*:80$/, /^tcp:.*:8081$/]
  t.match(networkResponse('/s', { exposedPorts }), strictly({ endpoints }))
})

t.test(
  'counts latencies in the buckets of the protocol, and starts again after each report',
  async (t) => {
    const latencies = new Latencies()
    for (const seconds of [0.005, 0.01, 0.2, 100]) latencies.observe(seconds)
    const { buckets, sum } = latencies.drain()
    t.same(buckets, [2, 0, 0, 0, 1, 0, 0, 0, 0, 0])
    t.equal(sum.toFixed(3), '100.215')
    t.equal(latencies.drain().sum, 0)
  },
)

t.test(
  'reads the configuration of the plugin, or refuses it with the type of the error',
  async (t) => {
    t.same(parsePluginConfig('# comment\n[x]\njob-expiry-hours = 0.5\nother=1\n'), {
      jobExpiryHours: 0.5,
    })
    t.throws(() => parsePluginConfig('job-expiry-hours=soon'), { errorType: 2, message: /soon/ })
    t.throws(() => parsePluginConfig('nonsense'), { errorType: 1, message: /Line 1/ })
    t.same(readPluginConfig('/nonexistent/file'), {})
    t.throws(() => readPluginConfig('/'), { errorType: 1, message: /EISDIR/ })
  },
)

t.test('the output of a job is also written to the requested files', async (t) => {
  const scratchPath = shortDirectory(t)
  const jobs = new LocalJobs({
    ...plainJobs(SILENT),
    scratchPath,
    tracking: new TrackingCgroups({ place: undefined, scratchPath, log: SILENT }),
    expiryMs: 86_400_000,
    cgroups: new JobCgroups({ places: undefined }),
    log: SILENT,
  })
  t.teardown(() => jobs.stop())
  await jobs.start()
  const files = ['out', 'err'].map((name) => join(shortDirectory(t), name))
  for (const file of files) {
    writeFileSync(file, '')
    // The job may run as another account.
    chmodSync(file, 0o666)
  }
  const [stdoutFile, stderrFile] = files
  const script = 'echo out; echo err >&2; exit 3'
  const place = { user: ACCOUNT, workingDirectory: '/', exe: '/bin/sh', args: ['-c', script] }
  const job = await jobs.submit(submittedJob.parse({ ...place, stdoutFile, stderrFile }))
  await until(() => job.hasEnded || undefined)
  t.match(job.record, { status: 'Finished', exitCode: 3 })
  const read = (file: string) => readFileSync(file, 'utf8')
  t.same(files.map(read), ['out\n', 'err\n'])
  t.same([job.stdout.path, job.stderr.path].map(read), ['out\n', 'err\n'])
})
