import t from 'tap'
import { folderState } from '../../../../src/launcher/plugins/kit/batch/folder-state.ts'
import { cgroupsOfJob, readPeakMemory } from '../../../../src/launcher/plugins/kit/cgroup-memory.ts'

const MIB = 2 ** 20

t.test("the kernel's peak counts unless much of it may be file cache", async (t) => {
  const cgroup = (cacheMib: number, events = '') => ({
    'memory.peak': `${1000 * MIB}\n`,
    'memory.stat': `anon 5\ninactive_file ${cacheMib * MIB}\nactive_file ${cacheMib * MIB}\n`,
    'memory.events': events,
  })
  const top = t.testdir({
    small: cgroup(50),
    large: cgroup(51),
    killed: cgroup(400, 'oom 1\noom_kill 1\n'),
  })
  t.strictSame(
    ['small', 'large', 'killed', 'missing'].map((name) => readPeakMemory([`${top}/${name}`])),
    [1000 * MIB, undefined, 1000 * MIB, undefined],
  )
})

t.test('a batch job has a peak only if each of its rounds has one', async (t) => {
  const peakOf = (...names: string[]) => folderState(names).peakMemoryBytes
  t.equal(peakOf('peak-0.700.0', 'peak-1.500.0'), 700)
  t.equal(peakOf('peak-0.700.0', `peak-1.${900 * MIB}.${800 * MIB}`), undefined)
  t.equal(peakOf(), undefined)
})

t.test('a session on another host reads only the cgroups of its own Slurm job', async (t) => {
  t.strictSame(cgroupsOfJob('0::/slurm/job_7/step_batch/user\n'), [
    '/sys/fs/cgroup/slurm/job_7/step_batch/user',
    '/sys/fs/cgroup/slurm/job_7/step_batch',
    '/sys/fs/cgroup/slurm/job_7',
  ])
  t.equal(cgroupsOfJob('4:memory:/job_7/step_batch\n0::/\n').at(-1), '/sys/fs/cgroup/memory/job_7')
  t.strictSame(cgroupsOfJob('0::/system.slice/slurmd.service\n'), [])
})
