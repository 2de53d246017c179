import t from 'tap'
import { clusterOffers } from '../../src/launcher/cluster-offers.ts'
import type { ResourceOptions } from '../../src/placement/resource-options.ts'
import { durationWords } from '../../src/system/formats/format-duration.ts'
import {
  clusterChoice,
  type DescribedCluster,
  optionProblems,
} from '../../src/placement/cluster-choices.ts'
import { userLimits } from '../../src/placement/limits.ts'
import { strictly } from '../fixtures/strictly.ts'

const described: DescribedCluster = {
  queues: ['short', 'gpu'],
  defaultQueue: 'short',
  resourceLimits: [
    { type: 'cpuCount', maxValue: '64' },
    { type: 'memory', maxValue: '' },
  ],
  config: [{ name: 'timeLimitSeconds' }],
  supportsContainers: true,
  images: ['lab/r:4', 'lab/python:3'],
  allowUnknownImages: false,
  offers: clusterOffers.parse({
    queues: [
      { name: 'short', isDefault: true, maxSeconds: 3600, maxCpus: 8, maxMemoryMib: 16_384 },
      { name: 'gpu', maxCpus: 64, gpus: [{ type: 'a100', max: 4 }], features: ['nvlink'] },
    ],
    accounts: ['lab', 'course'],
  }),
}
const slurm = { name: 'Slurm', isDefault: false, isExternal: true }
const choice = (limits: Parameters<typeof userLimits>[0][string] = {}, info = described) =>
  clusterChoice(slurm, info, userLimits({ '*': limits }, 'ada', []), [])

t.test('offers what the cluster has, within the limits of the user', (t) => {
  t.match(
    choice(),
    strictly({
      queues: ['short', 'gpu'],
      queueDetails: [
        { name: 'short', isDefault: true, maxCpus: 8, maxSeconds: 3600, gpus: [] },
        { name: 'gpu', isDefault: false, gpus: [{ type: 'a100', max: 4 }], features: ['nvlink'] },
      ],
      accounts: ['lab', 'course'],
      custom: true,
    }),
  )
  t.match(
    choice({ queues: ['gpu', 'other'], cpus: 2, gpus: 0, images: ['lab/r*'] }),
    strictly({
      queues: ['gpu'],
      queueDetails: [{ isDefault: true, maxCpus: 2, gpus: [] }],
      images: ['lab/r:4'],
    }),
  )
  t.end()
})

t.test('a plugin without details offers the limits that it reports for all queues', (t) => {
  const plain = { ...described, offers: clusterOffers.parse({}) }
  t.match(
    choice({}, plain),
    strictly({
      queueDetails: [{ name: 'short', isDefault: true, maxCpus: 64, maxMemoryMib: null }, Object],
    }),
  )
  t.end()
})

t.test("names the administrator if the user's own limit is the lower one", async (t) => {
  const limited = choice({ memory_mib: 2048, cpus: 32, gpus: 2 })
  const messages = (options: ResourceOptions) =>
    optionProblems(limited, options).map(({ message }) => message)
  t.strictSame(messages({ memoryMib: 4096, cpus: 16 }), [
    'Slurm allows at most 8 processors.',
    'Your administrator allows you at most 2048 MiB of memory.',
  ])
  t.strictSame(messages({ queue: 'gpu', gpus: 3 }), [
    'Your administrator allows you at most 2 GPUs.',
  ])
})

t.test('offers a time limit only if the plugin names that setting', async (t) => {
  t.equal(choice().timeLimits, true)
  t.equal(choice({}, { ...described, config: [{ name: 'account' }] }).timeLimits, false)
})

t.test('the default cluster offers free choice only if an administrator allows it', (t) => {
  const local = { name: 'Local', isDefault: true, isExternal: false }
  const info = { ...described, queues: [], offers: clusterOffers.parse({}) }
  const custom = (limits: object) =>
    clusterChoice(local, info, userLimits({ '*': limits }, 'ada', []), []).custom
  t.equal(custom({}), false)
  t.equal(custom({ custom_resources: true }), true)
  t.end()
})

t.test('says for each option what would be right', (t) => {
  const problem = (options: ResourceOptions) =>
    optionProblems(choice(), options).map(({ field, message }) => `${field}: ${message}`)
  t.same(problem({ queue: 'gpu', cpus: 64, gpus: 4, gpuType: 'a100', account: 'lab' }), [])
  t.same(problem({ image: 'lab/r:4', timeLimitSeconds: 3600, cpus: 8 }), [])
  const wrong: readonly (readonly [ResourceOptions, string])[] = [
    [{ queue: 'long' }, 'queue: You cannot use the queue long. Available: short, gpu.'],
    [{ account: 'x' }, 'account: You cannot use the account x. Available: lab, course.'],
    [{ cpus: 9 }, 'cpus: Slurm allows at most 8 processors.'],
    [{ queue: 'gpu', cpus: 65 }, 'cpus: gpu allows at most 64 processors.'],
    [{ memoryMib: 20_000 }, 'memoryMib: Slurm allows at most 16384 MiB of memory.'],
    [{ timeLimitSeconds: 5400 }, 'timeLimitSeconds: Slurm allows at most 1 hour.'],
    [{ gpus: 1 }, 'gpus: Slurm has no GPUs for you.'],
    [{ queue: 'gpu', gpus: 5 }, 'gpus: gpu allows at most 4 GPUs.'],
    [
      { queue: 'gpu', gpuType: 'h100' },
      'gpuType: gpu has no GPUs of the type h100. Available: a100.',
    ],
    [{ image: 'x' }, 'image: This image is not available. Available: lab/r:4, lab/python:3.'],
  ]
  for (const [options, message] of wrong) t.same(problem(options), [message])
  t.end()
})

t.test('a cluster that decides is only held to the size of its known hosts', (t) => {
  const fields = (options: ResourceOptions) =>
    optionProblems({ ...choice(), decides: true }, options).map(({ field }) => field)
  t.strictSame(fields({ queue: 'hidden', cpus: 500, gpus: 8, account: 'new' }), [])
  t.strictSame(fields({ queue: 'short', qos: 'longer', timeLimitSeconds: 86_400 }), [])
  t.strictSame(fields({ queue: 'short', cpus: 9, gpus: 1 }), ['cpus', 'gpus'])
  t.end()
})

t.test('a cluster that does not respond has no problems, because its offer is unknown', (t) => {
  const away = clusterChoice(slurm, undefined, userLimits({}, 'ada', []), [])
  t.same(optionProblems(away, { queue: 'x', cpus: 10_000 }), [])
  t.end()
})

t.test('formats durations in the largest exact unit', (t) => {
  const cases = {
    60: '1 minute',
    5400: '90 minutes',
    28_800: '8 hours',
    172_800: '2 days',
    61: '61 seconds',
  }
  for (const [seconds, words] of Object.entries(cases))
    t.equal(durationWords(Number(seconds)), words)
  t.end()
})

t.test('the GPUs of all nodes are offered, also by a node that has none', async (t) => {
  const supply = { total: 8, free: 3, mostFree: 2 }
  const local = { name: 'Local', isDefault: true, isExternal: false, nodeGpus: { supply, most: 4 } }
  const info = { ...described, queues: [], offers: clusterOffers.parse({}) }
  const found = clusterChoice(local, info, userLimits({ '*': { gpus: 3 } }, 'ada', []), [])
  t.strictSame([found.gpus, found.nodeGpus], [[{ type: '', max: 3 }], { ...supply, custom: true }])
})
