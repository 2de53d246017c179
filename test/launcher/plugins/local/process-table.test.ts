import t from 'tap'
import { ProcessTable } from '../../../../src/launcher/plugins/kit/process-table.ts'
import type { JobMarks, Process } from '../../../../src/launcher/plugins/kit/processes.ts'
import { dueJobs } from '../../../../src/launcher/plugins/local/jobs.ts'

/** A system on which each of `jobs` jobs has a leader with the pid 10 × n, and one child. The table has known them for a while. */
function system(jobs: number) {
  const all = new Map<number, Process>()
  const add = (pid: number, parent: number, more: Partial<Process> = {}) => {
    const fixed = { state: 'S', cpuTicks: 0, uid: 1000, terminal: 0, foreground: -1 }
    const own = { pid, parent, session: pid, group: pid, startTime: pid, command: 'sh' }
    all.set(pid, { ...fixed, ...own, jobId: undefined, ...more })
  }
  add(1, 0)
  for (let job = 1; job <= jobs; job++) {
    add(10 * job, 1)
    add(10 * job + 1, 10 * job)
  }
  const calls = { lists: 0, stats: 0, reads: 0 }
  const clock = { now: 0 }
  const table = new ProcessTable({
    now: () => clock.now,
    source: {
      pids: () => (calls.lists++, [...all.keys()]),
      stat: (pid) => {
        calls.stats++
        const process = all.get(pid)
        if (process === undefined) return undefined
        const { uid: _, jobId: __, ...stat } = process
        return stat
      },
      read: (pid) => (calls.reads++, all.get(pid)),
    },
  })
  table.scan()
  clock.now += 5000
  table.scan()
  Object.assign(calls, { lists: 0, stats: 0, reads: 0 })
  const job: JobMarks = {
    id: 'j',
    uid: 1000,
    leader: { pid: 10, startTime: 10 },
    confined: new Set(),
  }
  const pids = (age?: 'recent') => table.current(job, age).map(({ pid }) => pid)
  return { all, add, calls, clock, table, job, pids }
}

t.test('the search for the processes of a job reads only those', async (t) => {
  const { calls, pids } = system(1000)
  t.strictSame(pids(), [11])
  t.strictSame(calls, { lists: 1, stats: 0, reads: 2 })
})

t.test('a measurement of all jobs reads the state of each process once', async (t) => {
  const { all, add, calls, table, job } = system(1000)
  add(11, 10, { cpuTicks: 7 })
  table.scan()
  t.strictSame(table.lastSeen(job), [all.get(11)])
  t.strictSame(calls, { lists: 1, stats: all.size, reads: 0 })
})

t.test('repeated searches at about the same time share one list', async (t) => {
  const { add, calls, clock, pids } = system(1)
  add(12, 11)
  clock.now += 50
  t.strictSame([pids('recent'), calls.lists], [[11], 0])
  t.strictSame([pids(), calls.lists], [[11, 12], 1], 'a first search always lists')
  clock.now += 51
  pids('recent')
  t.equal(calls.lists, 2)
})

t.test('a remembered pid that now belongs to another process is left out', async (t) => {
  const { add, pids } = system(2)
  add(11, 20, { startTime: 99 })
  t.strictSame(pids(), [])
})

t.test('finds processes that have joined the job since the table saw them', async (t) => {
  const { all, add, clock, table, job, pids } = system(3)
  add(40, 1, { uid: 0 })
  t.strictSame(pids(), [11])
  add(40, 1, { jobId: 'j' })
  t.strictSame(pids(), [11, 40], 'a young process that has changed its account and environment')
  all.delete(20)
  add(21, 11)
  t.strictSame(pids(), [11, 21, 40], 'an orphan that a process of the job has adopted')
  const confined = table.current({ ...job, confined: new Set([31]) })
  t.ok(
    confined.some(({ pid }) => pid === 31),
    'a process in its cgroup',
  )
  add(31, 30, { command: 'sleep', jobId: 'j' })
  clock.now += 7000
  t.strictSame(pids(), [11, 21, 31, 40], 'an old process with a new program')
})

t.test('many jobs take turns to be checked, except those that are changing', async (t) => {
  const jobs = (count: number) =>
    Array.from({ length: count }, (_, id) => ({ id, isChanging: id === 5 }))
  t.equal(dueJobs(jobs(50), 3).length, 50)
  const rounds = Array.from({ length: 8 }, (_, round) =>
    dueJobs(jobs(1000), 20 + round).map(({ id }) => id),
  )
  t.ok(rounds.every((due) => due.length <= 126 && due.includes(5)))
  t.equal(new Set(rounds.flat()).size, 1000)
})
