import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import t, { type Test } from 'tap'
import { ownTrackingCgroup } from '../../../../src/launcher/plugins/local/cgroup-paths.ts'
import { GpuAssignments } from '../../../../src/launcher/plugins/local/gpus/assignments.ts'
import { DeviceCgroups } from '../../../../src/launcher/plugins/local/gpus/device-cgroups.ts'
import { GpuWatch } from '../../../../src/launcher/plugins/local/gpus/gpu-watch.ts'
import {
  NvidiaSmi,
  parseGpus,
  parseMinors,
} from '../../../../src/launcher/plugins/local/gpus/nvidia-smi.ts'
import { JobCgroups } from '../../../../src/launcher/plugins/local/job-cgroups.ts'
import type { LocalJob } from '../../../../src/launcher/plugins/local/job.ts'
import { LocalJobs } from '../../../../src/launcher/plugins/local/jobs.ts'
import {
  cgroupOfScratch,
  TrackingCgroups,
} from '../../../../src/launcher/plugins/local/tracking-cgroups.ts'
import { PLUGIN_ERROR } from '../../../../src/launcher/service/plugin-error.ts'
import { submittedJob } from '../../../../src/launcher/service/plugin-requests.ts'
import { standInGpus } from '../../../fixtures/gpus/stand-in-gpus.ts'
import { jobCgroups } from '../../../fixtures/hosts/cgroups.ts'
import { needs } from '../../../fixtures/needs.ts'
import { until } from '../../../fixtures/until.ts'
import { ACCOUNT, shortDirectory, SILENT } from '../../service/fixtures/launcher-fixture.ts'
import { plainJobs } from './fixtures/plain-jobs.ts'

const OWN = readFileSync('/proc/self/cgroup', 'utf8')
/** The lines of /proc/self/cgroup for each version that this machine has. */
const LINES = { 1: /^\d+:devices:.*$/m.exec(OWN)?.[0], 2: /^0::.*$/m.exec(OWN)?.[0] }
const ANY = LINES[1] ?? LINES[2] ?? ''
const IN_USE = { name: 'PluginError', errorCode: PLUGIN_ERROR.gpusInUse }

/** Returns a server with stand-in GPUs, whose jobs get cgroups only in the hierarchy of this line. */
async function server(t: Test, count: number, line = ANY) {
  const devices = await standInGpus(t, count)
  const scratchPath = shortDirectory(t)
  const unitFile = join(shortDirectory(t), 'cgroup')
  writeFileSync(unitFile, line)
  const start = async (mode: 'assign' | 'share' | 'deny' = 'assign') => {
    const smi = new NvidiaSmi({ program: devices.program, cgroups: () => [] })
    const watch = new GpuWatch({ smi, log: SILENT })
    const cgroups = new DeviceCgroups({ scratchPath, unitFile })
    const gpus = new GpuAssignments({
      watch: mode === 'assign' ? watch : undefined,
      cgroups,
      log: SILENT,
    })
    const jobs = new LocalJobs({
      ...plainJobs(SILENT),
      scratchPath,
      expiryMs: 86_400_000,
      cgroups: new JobCgroups({ places: undefined }),
      tracking: new TrackingCgroups({
        place: ownTrackingCgroup(unitFile),
        scratchPath,
        log: SILENT,
      }),
      gpus: mode === 'share' ? undefined : gpus,
      log: SILENT,
    })
    t.teardown(() => jobs.stop())
    await jobs.start()
    const submit = (wanted?: number | string, more: object = {}) =>
      jobs.submit(
        submittedJob.parse({
          user: ACCOUNT,
          workingDirectory: '/tmp',
          exe: '/bin/sh',
          args: ['-c', `${devices.probe}; exec sleep 600`],
          resourceLimits:
            wanted === undefined ? [] : [{ type: 'nvidiaGpuCount', value: `${wanted}` }],
          ...more,
        }),
      )
    const holders = () => gpus.report()?.devices.map(({ jobId }) => jobId)
    return { jobs, gpus, watch, submit, holders }
  }
  return { devices, scratchPath, start }
}

const seenBy = (job: LocalJob) =>
  until(() => /.*control\n/s.exec(readFileSync(job.stdout.path, 'utf8'))?.[0])

for (const [version, line] of Object.entries(LINES)) {
  if (line === undefined) continue
  t.test(
    `a job can open only its own GPUs, with cgroups of version ${version}`,
    needs('cgroups'),
    async (t) => {
      const { devices, scratchPath, start } = await server(t, 4, line)
      const { submit, gpus } = await start()
      const environment = [{ name: 'CUDA_VISIBLE_DEVICES', value: '0,1,2,3' }]
      const jobs = [await submit(1), await submit(2), await submit(undefined, { environment })]
      t.strictSame(
        await Promise.all(jobs.map(seenBy)),
        [[0], [1, 2], []].map((own) => devices.seen(own)),
      )
      t.match(gpus.report(), { denyProblem: null, unconfined: 0 })
      for (const job of jobs) await job.control('kill')
      await until(() => jobs.every((job) => job.hasEnded))
      gpus.cleanUp()
      t.strictSame(jobCgroups(scratchPath), [])
    },
  )
}

t.test(
  'simultaneous jobs never share a GPU, and an ended job frees its own',
  needs('cgroups'),
  async (t) => {
    const { devices, start } = await server(t, 2)
    const { submit, holders } = await start()
    const results = await Promise.allSettled([1, 1, 1, 1].map((count) => submit(count)))
    const jobs = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
    t.strictSame(holders()?.toSorted(), jobs.map(({ record }) => record.id).toSorted())
    await t.rejects(submit(1), IN_USE)
    await jobs.find(({ record }) => record.id === holders()?.[1])?.control('kill')
    await until(() => holders()?.[1] === null)
    t.equal(await seenBy(await submit(1)), devices.seen([1]))
  },
)

t.test(
  'the next plugin keeps the assignments, also of a job whose record is damaged',
  needs('cgroups'),
  async (t) => {
    const { devices, scratchPath, start } = await server(t, 3)
    const first = await start()
    const ids = [await first.submit(1), await first.submit(1)].map(({ record }) => record.id)
    first.jobs.stop()
    writeFileSync(join(scratchPath, ids[0] ?? '', 'job.json'), '{')
    const next = await start()
    t.strictSame(next.holders(), [...ids, null])
    t.equal(await seenBy(await next.submit(1)), devices.seen([2]))
  },
)

t.test(
  'a GPU stays taken while a process of its ended job is left',
  needs('cgroups'),
  async (t) => {
    const { scratchPath } = await server(t, 1)
    const cgroups = new DeviceCgroups({ scratchPath, unitFile: undefined })
    const figures = { percent: 0, memoryBytes: 1, usedMemoryBytes: 0 }
    const gpu = { uuid: 'GPU-1', index: 0, name: 'L4', minor: 0, ...figures }
    const watch = {
      gpus: [gpu],
      problem: null,
      async start() {},
      async refreshOrGiveUp() {},
      stop() {},
    }
    const gpus = new GpuAssignments({ watch, cgroups, log: SILENT })
    mkdirSync(join(scratchPath, 'run'))
    await gpus.start(() => new Set())
    const left = spawn('sleep', ['600'])
    t.teardown(() => void left.kill())
    gpus.give('ended', [gpu], {
      assign: (_, cgroup = '') => writeFileSync(join(cgroup, 'cgroup.procs'), String(left.pid)),
    })
    const choose = () => gpus.choose([{ type: 'nvidiaGpuCount', value: '1' }])
    t.throws(choose, IN_USE)
    left.kill()
    await once(left, 'exit')
    t.strictSame(choose(), [gpu])
  },
)

t.test('a request that can never succeed is refused for good', needs('cgroups'), async (t) => {
  const { start } = await server(t, 2)
  const { submit, holders, jobs } = await start()
  const errorCode = PLUGIN_ERROR.invalidRequest
  await t.rejects(submit(3), { errorCode, message: /has 2 GPUs/ })
  for (const value of ['-1', '0.5', ''])
    await t.rejects(submit(value), { errorCode, message: /whole number/ })
  await t.rejects(submit(1, { environment: [{ name: 'A=B', value: '' }] }), {
    errorCode,
    message: /A=B/,
  })
  t.strictSame([holders(), jobs.list()], [[null, null], []])
})

t.test(
  'jobs share all GPUs until assignment is on, and the report counts those jobs',
  needs('cgroups'),
  async (t) => {
    const { start } = await server(t, 1)
    const before = await start('share')
    t.equal(await seenBy(await before.submit()), 'visible: all\nopens 0\nopens control\n')
    await t.rejects(before.submit(1), /does not support the resource limit nvidiaGpuCount/)
    before.jobs.stop()
    t.equal((await start()).gpus.report()?.unconfined, 1)
  },
)

t.test('a second local cluster denies all GPUs', needs('cgroups'), async (t) => {
  const { devices, start } = await server(t, 1)
  const { submit, gpus } = await start('deny')
  t.equal(await seenBy(await submit()), devices.seen([]))
  await t.rejects(submit(1), /has 0 GPUs/)
  t.equal(gpus.report(), undefined)
})

t.test(
  'while nvidia-smi fails, jobs start without GPUs, and the use is unknown',
  needs('cgroups'),
  async (t) => {
    const { devices, start } = await server(t, 3)
    devices.setBroken(true)
    const { submit, gpus, watch } = await start()
    t.match(
      gpus.report()?.readProblem,
      /failed: Failed to initialize NVML: Driver\/library version mismatch$/,
    )
    const without = await submit()
    t.equal(await seenBy(without), devices.seen([]))
    await t.rejects(submit(1), IN_USE)
    devices.setBroken(false)
    for (const [index, percent] of [30, 45, 99].entries()) devices.use(index, percent)
    await until(async () => (await watch.refresh(), watch.gpus[2]?.percent === 99))
    const { id } = (await submit(2)).record
    t.strictSame([gpus.percentOf(id), gpus.percentOf(without.record.id)], [75, undefined])
    devices.setBroken(true)
    await until(async () => (await watch.refresh(), watch.problem !== null))
    t.equal(gpus.percentOf(id), null)
  },
)

t.test(
  'without a cgroup for devices, jobs get only the variable, and the report says so',
  needs('cgroups'),
  async (t) => {
    const { devices, start } = await server(t, 2, '')
    const { submit, gpus } = await start()
    t.equal(await seenBy(await submit(1)), devices.seen([0], [0, 1]))
    t.match(gpus.report(), {
      denyProblem: 'no cgroup of this system controls devices',
      unconfined: 1,
    })
  },
)

if (LINES[1] !== undefined) {
  const [, number, path] = /^(\d+):devices:(.*)$/.exec(LINES[1]) ?? []
  /** Creates a cgroup of version 1 that allows only these devices. */
  const closedCgroup = (t: Test, scratchPath: string, ...rules: readonly string[]) => {
    const name = `atelier-test-${basename(scratchPath)}`
    const folder = join('/sys/fs/cgroup/devices', path ?? '', name)
    mkdirSync(folder)
    t.teardown(() => {
      for (const each of [join(folder, cgroupOfScratch(scratchPath)), folder].filter(existsSync))
        rmdirSync(each)
    })
    writeFileSync(join(folder, 'devices.deny'), 'a')
    for (const rule of ['c 1:* rw', ...rules]) writeFileSync(join(folder, 'devices.allow'), rule)
    const unitFile = join(scratchPath, 'cgroup')
    writeFileSync(unitFile, `${number}:devices:${join(path ?? '', name)}\n`)
    return { folder, unitFile }
  }

  t.test(
    'a rule above that makes denials useless counts as a problem',
    needs('cgroups'),
    async (t) => {
      const scratchPath = shortDirectory(t)
      const { unitFile } = closedCgroup(t, scratchPath, 'c 195:* rw')
      t.match(new DeviceCgroups({ scratchPath, unitFile }).problem(), /has the rule "c 195:\* rw"/)
    },
  )

  t.test('nvidia-smi runs with the devices of the unit for jobs', needs('cgroups'), async (t) => {
    const { program, uuids } = await standInGpus(t, 2)
    const { folder } = closedCgroup(t, shortDirectory(t), 'c 195:199 rw')
    const found = await new NvidiaSmi({ program, cgroups: () => [folder] }).read()
    t.strictSame(
      found.map(({ uuid, minor }) => [uuid, minor]),
      [[uuids[1], 199]],
    )
  })
}

t.test('the list of nvidia-smi may lack figures, and leaves out divided GPUs', async (t) => {
  const csv =
    'GPU-a, 0, Enabled, [N/A], 1, 2, A100\nGPU-b, 1, Disabled, [Not Supported], 1, [N/A], Old, \u001B[1m\n'
  const figures = { percent: null, usedMemoryBytes: 1_048_576, memoryBytes: null }
  t.strictSame(parseGpus(csv), [{ uuid: 'GPU-b', index: 1, name: 'Old, ?[1m', ...figures }])
  const line = 'GPU-a, 0, [N/A], 0, 1, 2, L4\n'
  for (const wrong of [
    'No devices were found',
    line.replace('-a', '-a,b'),
    line.slice(0, 20),
    line + line,
  ]) {
    t.throws(() => parseGpus(wrong), /^nvidia-smi /, wrong)
  }
  const xml =
    '<gpu id="1"><uuid>GPU-a</uuid><minor_number>N/A</minor_number></gpu><gpu id="2"><uuid>GPU-b</uuid><minor_number>3</minor_number></gpu>'
  t.strictSame([...parseMinors(xml)], [['GPU-b', 3]])
})

t.test('a missing nvidia-smi is named', async (t) => {
  const smi = new NvidiaSmi({ program: '/nowhere/nvidia-smi', cgroups: () => [] })
  await t.rejects(smi.read(), /^\/nowhere\/nvidia-smi failed: .*not found/)
})

t.test('the use of GPUs is unknown if nvidia-smi hangs', async (t) => {
  const gpus = parseGpus('GPU-a, 0, [N/A], 80, 1, 2, L4').map((gpu) => ({ ...gpu, minor: 0 }))
  const watch = new GpuWatch({ smi: { read: async () => gpus }, log: SILENT })
  await watch.refresh()
  const later = performance.now() + 21_000
  t.intercept(performance, 'now', { value: () => later })
  t.strictSame([watch.problem, watch.gpus[0]?.percent], ['nvidia-smi does not answer.', null])
})

for (const [kind, fault] of [
  ['reset', 'needs a reset'],
  ['lost', 'is lost'],
] as const) {
  t.test(`jobs get only the other GPUs if a card ${fault}`, needs('cgroups'), async (t) => {
    const { devices, start } = await server(t, 2)
    const { submit, gpus } = await start()
    devices.setFault(0, kind)
    t.equal(await seenBy(await submit(1)), devices.seen([1]))
    await t.rejects(submit(1), IN_USE)
    t.strictSame(
      gpus.report()?.devices.map((gpu) => gpu.fault),
      [fault, undefined],
    )
  })
}
