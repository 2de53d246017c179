import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { unenforcedLimits } from '../../../../src/launcher/plugins/local/cgroup-paths.ts'
import { withRoomForIde } from '../../../../src/launcher/plugins/local/enforcement.ts'
import { JobCgroups } from '../../../../src/launcher/plugins/local/job-cgroups.ts'
import { oomScore, oomVariable } from '../../../../src/launcher/plugins/local/oom-scores.ts'
import { temporaryFolder } from '../../../../src/launcher/plugins/local/temporary-folder.ts'
import { JobConfinement } from '../../../../src/launcher/plugins/local/tracking-cgroups.ts'
import { UserScopes } from '../../../../src/launcher/plugins/local/user-scopes.ts'
import { NO_LIMITS } from '../../../../src/launcher/plugins/kit/job-record.ts'
import { ProcessTable } from '../../../../src/launcher/plugins/kit/process-table.ts'
import { makeAccount } from '../../../fixtures/identity/accounts.ts'
import { needs } from '../../../fixtures/needs.ts'
import { until } from '../../../fixtures/until.ts'
import { ended, job, output, startJobs } from './fixtures/login-jobs.ts'

const MIB = 2 ** 20
const unified = (place: string) =>
  new JobCgroups({ places: { version: 2, memory: place, cpu: place, pids: place } })

t.test('version 2 enables no controller while its cgroup has processes', async (t) => {
  // Unlike a cgroup, this folder keeps its process.
  const place = t.testdir({
    'cgroup.type': 'domain\n',
    'cgroup.procs': '7\n',
    'atelier-launcher': { 'cgroup.procs': '' },
  })
  t.throws(() => unified(place).create('a', { ...NO_LIMITS, cpus: 1 }), /cannot move/)
  t.equal(readFileSync(join(place, 'atelier-launcher/cgroup.procs'), 'utf8'), '7')
  t.notOk(existsSync(join(place, 'cgroup.subtree_control')))
})

t.test('version 2 gives a nice value to the cgroup, also without other limits', async (t) => {
  const place = t.testdir({})
  unified(place).create('a', { ...NO_LIMITS, nice: 19 })
  t.equal(readFileSync(join(place, 'cgroup.subtree_control'), 'utf8'), '+cpu')
  t.equal(readFileSync(join(place, 'atelier-jobs/a/cpu.weight.nice'), 'utf8'), '19')
})

t.test('a limit is unenforced if its controller has no usable cgroup', async (t) => {
  const place = t.testdir({})
  t.strictSame(unenforcedLimits({ version: 1, cpu: place, memory: join(place, 'gone') }), [
    'memory',
    'processes',
  ])
})

t.test('the message at the memory limit names files in memory', async (t) => {
  const place = t.testdir({ 'memory.events': 'oom 1\noom_kill 1\n' })
  const directory = { readCgroups: () => [place], readTracking: () => undefined }
  const confinement = new JobConfinement({ directory, cgroups: unified(place) } as never)
  const message = (mib: number) => {
    writeFileSync(join(place, 'memory.stat'), `anon 1\nshmem ${mib * MIB}\n`)
    return confinement.atLimit({ resourceLimits: [{ type: 'memory', value: '400' }] })
  }
  t.match(message(300), /limit of 400 MiB.* Files in \/dev\/shm/)
  t.match(message(10), /killed a process\.$/)
})

t.test(
  'the programs of a user count as larger than an IDE, if a cgroup has the limit',
  async (t) => {
    const limits = (mib: number) => ({ ...NO_LIMITS, memoryBytes: mib * MIB })
    t.strictSame(oomVariable(200, limits(8192), NO_LIMITS), { ATELIER_OOM_SCORE: '232' })
    t.strictSame(oomVariable(200, limits(64), NO_LIMITS), { ATELIER_OOM_SCORE: '1000' })
    t.strictSame(
      [oomVariable(200, limits(64), limits(64)), oomVariable(200, NO_LIMITS, NO_LIMITS)],
      [{}, {}],
    )
  },
)

t.test('if memory runs out, jobs go before sessions, and sessions before Atelier', async (t) => {
  const scores = (own: number) =>
    ['atelier-files', 'session:a', 'workbench-job:a'].map((tag) =>
      oomScore([tag], { own, memoryBytes: 8192 * MIB }),
    )
  t.strictSame(scores(-500), [200, 200, 232], 'a protection is not inherited')
  t.strictSame(scores(100), [300, 300, 332])
  t.strictSame(scores(900), [1000, 1000, 1000])
})

t.test('without cgroups, each process of a session has room for an IDE', async (t) => {
  const limitOf = (mib: number, tags: string[]) =>
    withRoomForIde({ cgroups: [], remaining: { ...NO_LIMITS, memoryBytes: mib * MIB } }, tags)
      .remaining.memoryBytes
  t.strictSame(
    [limitOf(400, ['session:a']), limitOf(2000, ['session:a']), limitOf(400, ['job:a'])],
    [1024 * MIB, 2000 * MIB, 400 * MIB],
  )
})

t.test('jobs get back the processes in the scopes of their own account', async (t) => {
  const slice = t.testdir({ 'cgroup.stat': 'nr_descendants 1\n' })
  const add = (uid: number, path: string, pid: number) => {
    const folder = join(slice, `user-${uid}.slice/user@${uid}.service`, path)
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'cgroup.procs'), `${pid}\n`)
    writeFileSync(join(slice, 'cgroup.stat'), `nr_descendants ${pid}\n`)
  }
  const asked: unknown[] = []
  const jobOf = (uid: number, status: string) =>
    ({
      record: { uid, status },
      takeBack: (pids: Set<number>) => asked.push([uid, ...pids]),
    }) as never
  const jobs = () => [jobOf(1000, 'Running'), jobOf(1000, 'Finished'), jobOf(1001, 'Running')]
  const scopes = new UserScopes({ slice, jobs })
  add(1000, 'init.scope', 10)
  add(1000, 'app.slice/dbus.service', 11)
  for (let round = 0; round < 20; round++) scopes.check()
  t.strictSame(asked, [])
  add(1000, 'app.slice/app-tmux.slice/tmux-spawn-1.scope', 12)
  scopes.check()
  scopes.check()
  t.strictSame(asked, [[1000, 12]], 'at once, and only once')
})

t.test('TMPDIR is on the first disk', async (t) => {
  t.equal(temporaryFolder('a', ['/dev/shm', '/missing', '/usr']), '/usr/atelier-tmp-a')
  t.equal(temporaryFolder('a', ['/dev/shm']), '/tmp/atelier-tmp-a')
})

t.test(
  'a job has its own TMPDIR until it ends, unless it has one',
  needs('accounts'),
  async (t) => {
    const [jobs, account] = [await startJobs(t), await makeAccount(t)]
    const script = 'mktemp >/dev/null; echo "$TMPDIR" $(stat -c %a "$TMPDIR")'
    const [folder = '', mode] = output(await ended(jobs, job(account, script))).split(/\s/)
    t.match(folder, /\/atelier-tmp-\w{12}$/)
    t.equal(mode, '700')
    await until(() => !existsSync(folder))
    writeFileSync(join(account.home, '.bash_profile'), 'export TMPDIR=/var/tmp\n')
    t.equal(output(await ended(jobs, job(account, script))), '/var/tmp 1777\n')
  },
)

t.test('a job without a cgroup says so while it runs', needs('accounts'), async (t) => {
  const [jobs, account] = [await startJobs(t), await makeAccount(t)]
  const resourceLimits = [{ type: 'cpuCount', value: '1' }]
  const running = await jobs.submit(job(account, 'exec sleep 1000', { resourceLimits }))
  await until(() => running.record.status === 'Running')
  t.match(running.record.statusMessage, /no cgroup: processors are not limited\.$/)
  await running.control('kill')
  await until(() => running.hasEnded)
  t.equal(running.record.statusMessage, '')
})

t.test(
  'a kill also ends the processes that it has not found at first',
  needs('accounts'),
  async (t) => {
    const [jobs, account] = [await startJobs(t), await makeAccount(t)]
    const running = await jobs.submit(job(account, 'exec sleep 1000'))
    const search = t.capture(ProcessTable.prototype, 'current', () => {
      search.restore()
      return []
    })
    await running.control('kill')
    await until(() => running.hasEnded)
    t.equal(running.record.status, 'Killed')
  },
)

t.test('the programs of a job get its OOM score', needs('accounts'), async (t) => {
  const [jobs, account] = [await startJobs(t), await makeAccount(t)]
  const tags = ['workbench-job:a']
  const script = 'cat /proc/self/oom_score_adj'
  t.equal(output(await ended(jobs, job(account, script, { tags }))), `${oomScore(tags)}\n`)
})
