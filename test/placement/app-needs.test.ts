import t from 'tap'
import { appsTable } from '../../src/config/tables/apps-table.ts'
import { chooseApp } from '../../src/ides/apps/chosen-app.ts'
import { inClusterOf, withNeedsOf } from '../../src/placement/app-needs.ts'

const NONE = { cpus: null, memoryBytes: null, processes: null, openFiles: null, nice: null }

function appWith(table: object) {
  const app = chooseApp(
    new Map(Object.entries(appsTable.parse({ notes: { command: 'x', ...table } }))),
    'notes',
    {},
    '',
  )
  if (app === undefined) throw new Error('there is no app')
  return app
}

const granted = (
  table: object,
  cluster: string | null,
  { limits = {}, most = {}, options = {} } = {},
) =>
  withNeedsOf(appWith(table), { cluster, options, limits: { ...NONE, ...limits } }, 'Local', {
    ...NONE,
    ...most,
  }).limits

t.test('an app runs in one of its clusters', async (t) => {
  const clusterFor = (clusters: string[], request = {}) =>
    inClusterOf(appWith({ clusters }), { profile: null, ...request }, 'Local').cluster
  t.strictSame(
    [
      clusterFor(['A', 'B']),
      clusterFor(['A', 'Local']),
      clusterFor(['A', 'B'], { cluster: 'B' }),
      clusterFor(['A', 'Local'], { profile: 'p' }),
    ],
    ['A', 'Local', 'B', undefined],
  )
  t.throws(() => granted({ clusters: ['A'] }, null), {
    code: 'CLUSTER_UNKNOWN',
    message: 'notes runs only in: A.',
  })
})

t.test('the least amount replaces only the default of an external cluster', async (t) => {
  const table = { least_cpus: 2, least_memory_mib: 1 }
  t.strictSame(granted(table, null), NONE)
  t.strictSame(granted(table, 'A'), { ...NONE, cpus: 2, memoryBytes: 2 ** 20 })
  t.equal(granted(table, 'A', { limits: { cpus: 3 } }).cpus, 3)
  t.equal(granted(table, null, { limits: { cpus: 2 } }).cpus, 2)
})

t.test('a smaller session is refused, and an app lifts no limit of its user', async (t) => {
  t.throws(() => granted({ least_cpus: 2 }, null, { limits: { cpus: 1 } }), /at least 2 processors/)
  t.throws(
    () => granted({ least_memory_mib: 2 }, 'A', { most: { memoryBytes: 2 ** 20 } }),
    /at least 2 MiB/,
  )
  t.throws(() => granted({ least_gpus: 1 }, 'A'), /at least 1 GPU\./)
  t.doesNotThrow(() => granted({ least_gpus: 1 }, 'A', { options: { gpus: 1 } }))
})
