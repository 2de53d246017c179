import t from 'tap'
import { clusterResponse } from '../../../../src/launcher/plugins/kubernetes/cluster-features.ts'
import { strictly } from '../../../fixtures/strictly.ts'
import { depsOf, templateOf } from './fixtures/pod-templates.ts'

const PODS = '[pods."*"]\nimages = ["a"]\n'
const TYPES = `
  [gpu_types.t4]
  max = 1
  node_selector = { pool = "t4" }
  [gpu_types.a100]
  max = 4
  node_selector = { pool = "a100" }
  tolerations = [{ key = "expensive", operator = "Exists" }]
`

t.test('the settings alone say which GPUs a queue has', async (t) => {
  const cases: readonly (readonly [string, ...(readonly object[])[]])[] = [
    [PODS, []],
    [`${PODS}max_gpus = 2`, [{ type: '', max: 2 }]],
    [`${PODS}[gpu_types.l4]`, [{ type: 'l4', max: 8 }]],
    [`${PODS}max_gpus = 0\n${TYPES}`, []],
    [
      `${PODS}max_gpus = 2\n${TYPES}`,
      [
        { type: 't4', max: 1 },
        { type: 'a100', max: 2 },
      ],
    ],
    [`${PODS}[queues.cpu]\n[queues.amd]\ngpu_resource = "amd.com/gpu"`, [], [{ type: '', max: 8 }]],
    [`${PODS}${TYPES}[queues.big]\nnode_selector = { pool = "a100" }`, [{ type: 'a100', max: 4 }]],
  ]
  for (const [toml, ...queues] of cases) {
    const { settings, config } = depsOf(toml)
    const offers = { queues: queues.map((gpus) => ({ gpus })) }
    t.match(clusterResponse(settings, config), strictly({ offers }), toml)
  }
})

t.test('a pod with GPUs goes to the nodes of a type that has enough', async (t) => {
  const podWith = (value: string, type = '') =>
    templateOf(PODS + TYPES, {
      resourceLimits: [{ type: 'nvidiaGpuCount', value }],
      config: [{ name: 'gpuType', value: type }],
    })
  const keys = ['nvidia.com/gpu', 'expensive'].map((key) => ({ key }))
  t.match(
    podWith('2'),
    strictly({
      nodeSelector: { pool: 'a100' },
      tolerations: [Object, Object, ...keys],
      containers: [{ resources: { limits: { 'nvidia.com/gpu': '2' } } }],
    }),
  )
  t.strictSame(podWith('1')['nodeSelector'], {})
  t.strictSame(podWith('1', 't4')['nodeSelector'], { pool: 't4' })
  t.throws(() => podWith('2', 't4'), /2 GPUs of the type t4, but can have at most 1/)
  t.notMatch(JSON.stringify(podWith('0')), 'nvidia')
})
