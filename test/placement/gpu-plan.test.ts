import t from 'tap'
import { type GpuClaim, planGpus } from '../../src/placement/gpu-plan.ts'

const session = (user: string, gpus: number, node = 'a') => ({
  id: `${user}-${gpus}`,
  user,
  gpus,
  node,
  waits: false,
})
const running = (...facts: Parameters<typeof session>) => ({
  ...session(...facts),
  createdAt: new Date(0),
})
const waiting = (...facts: Parameters<typeof session>) => ({ ...running(...facts), waits: true })

/** Returns the jobs that start. The node a has four GPUs, and b has none. */
function starting(claims: readonly GpuClaim[], now = 0) {
  const { targets } = planGpus({
    usable: new Map([['a', 4]]),
    open: ['a', 'b'],
    claims,
    totalOf: () => Infinity,
    now,
  })
  return [...targets.keys()]
}

t.test(
  'a free GPU goes to the user who has the fewest, on whichever node the job waits',
  async (t) => {
    t.strictSame(
      starting([running('ada', 3), waiting('ada', 1), waiting('bob', 1, 'b'), waiting('cyd', 1)]),
      ['bob-1'],
    )
    t.strictSame(
      starting([running('cyd', 2), waiting('ada', 1), waiting('ada', 1), waiting('bob', 1)]),
      ['ada-1', 'bob-1'],
    )
  },
)

t.test(
  'a large job collects the GPUs of ending jobs, but does not wait for sessions',
  async (t) => {
    const queue = [waiting('bob', 4), waiting('cyd', 1)]
    t.strictSame(starting([running('ada', 1), ...queue]), [])
    t.strictSame(starting(queue), ['bob-4'])
    t.strictSame(starting([session('ada', 1), ...queue]), ['cyd-1'])
  },
)

t.test('after an hour, a large job goes first although its user has a session', async (t) => {
  const claims = [session('bob', 1), waiting('bob', 3), waiting('cyd', 1)]
  t.strictSame([starting(claims), starting(claims, 3_600_001)], [['cyd-1'], ['bob-3']])
})
