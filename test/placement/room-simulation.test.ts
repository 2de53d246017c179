// Runs the plan on several servers while users keep submitting more than these can run.
import assert from 'node:assert/strict'
import t from 'tap'
import { planRoom, type RunningClaim } from '../../src/placement/room-plan.ts'
import { type Room, sumRooms } from '../../src/placement/room.ts'
import { Random } from '../chaos/random.ts'
import { fc, runs } from '../fixtures/properties.ts'

const SIZE: Room = { cpus: 8, memoryBytes: 32 }
const USERS = ['ada', 'bob', 'cyd', 'dan']
/** The jobs of the first ticks must have ended by the last one. */
const WATCHED_TICKS = 15
const LAST_TICK = 3000
const MAX_UNFINISHED = 8

interface Job {
  readonly user: string
  readonly request: Room
  readonly createdAt: Date
  readonly isOfSweep: boolean
  readonly parent?: Job
  node: number
  startedAt?: number
  ticksLeft: number
  /** How many jobs it submits at its start, and waits for. */
  readonly children: number
}

function simulate(seed: number): void {
  const random = new Random(seed, 'room')
  const nodes = random.between(1, 3)
  const limit = random.pick([1, 2, 5, Infinity])
  let jobs: Job[] = []
  const newJob = (user: string, now: number, more: Partial<Job>): Job => ({
    user,
    request: { cpus: random.pick([0.25, 1, 1, 4, 8]), memoryBytes: random.pick([1, 1, 4, 12, 32]) },
    createdAt: new Date(now),
    isOfSweep: false,
    node: random.between(0, nodes - 1),
    ticksLeft: random.between(1, 8),
    children: 0,
    ...more,
  })
  const small = { request: { cpus: 1, memoryBytes: 1 } }
  const isParent = (job: Job) => jobs.some(({ parent }) => parent === job)
  const traits = ({ user, isOfSweep, parent }: Job) => ({
    user,
    isOfSweep,
    isChild: parent !== undefined,
  })

  const submit = (user: string, now: number) => {
    // The single jobs of a user pass that user's sweeps, so each user has only one kind.
    const isOfSweep = user === 'ada'
    const job = newJob(
      user,
      now,
      !isOfSweep && random.chance(10) ? { ...small, children: 2 } : { isOfSweep },
    )
    for (let count = isOfSweep ? 6 : 1; count > 0; count--) jobs.push({ ...job })
  }

  const start = (node: number, now: number) => {
    const running = jobs.flatMap((job): RunningClaim | [] =>
      job.startedAt === undefined
        ? []
        : {
            ...traits(job),
            room: job.request,
            isHere: job.node === node,
            isParent: isParent(job),
            createdAt: job.createdAt.getTime(),
            startedAt: job.startedAt,
          },
    )
    const lines = jobs
      .filter(({ startedAt }) => startedAt === undefined)
      .map((job) => ({
        ...traits(job),
        jobs: [job],
        request: job.request,
        owner: job.node === node ? ('own' as const) : ('offered' as const),
        keepsRoom: job.node === node,
      }))
    const { starts } = planRoom({
      maxRequest: SIZE,
      capacity: SIZE,
      running,
      lines,
      limitOf: () => limit,
      now,
    })
    for (const { job } of starts) {
      Object.assign(job, { node, startedAt: now })
      for (let count = job.children; count > 0; count--)
        jobs.push(newJob(job.user, now, { ...small, parent: job }))
    }
    const here = jobs.filter((job) => job.node === node && job.startedAt !== undefined)
    const { memoryBytes } = sumRooms(here.map(({ request }) => request))
    assert.ok(memoryBytes <= SIZE.memoryBytes, `node ${node} is overbooked at ${now}`)
  }

  const isWatched = ({ createdAt }: Job) => createdAt.getTime() < WATCHED_TICKS
  for (let now = 0; now < WATCHED_TICKS || jobs.some(isWatched); now++) {
    assert.ok(now < LAST_TICK, `these jobs starve: ${JSON.stringify(jobs.filter(isWatched))}`)
    for (const user of USERS)
      if (jobs.filter((job) => job.user === user).length < MAX_UNFINISHED) submit(user, now)
    for (let node = 0; node < nodes; node++) start(node, now)
    for (const user of USERS) {
      const leaves = jobs.filter(
        (job) => job.user === user && job.startedAt !== undefined && job.parent === undefined,
      )
      assert.ok(leaves.length <= limit, `${user} is above the limit at ${now}`)
    }
    jobs = jobs.filter((job) => job.startedAt === undefined || --job.ticksLeft > 0 || isParent(job))
  }
}

t.test('memory is never overbooked, limits hold, and no job starves', async () => {
  fc.assert(fc.property(fc.nat(), simulate), { numRuns: runs(30), endOnFailure: true })
})
