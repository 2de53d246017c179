import t from 'tap'
import type { Profile } from '../../../src/placement/chosen-resources.ts'
import { supplyWords } from '../../../src/web/gpus/gpu-words.ts'
import {
  CUSTOM,
  NO_CHOICE,
  type ResourceDraft,
  resourceProblems,
  resourcesLike,
  resourceView,
  requestedResources,
} from '../../../src/web/resources/resource-draft.ts'
import { clusterChoice } from '../../fixtures/sessions/cluster-choice.ts'

const LOCAL = clusterChoice('Local', { isDefault: true })
const amounts = { maxCpus: 8, maxMemoryMib: 32_768, maxSeconds: 14_400, gpus: [], features: [] }
const SLURM = clusterChoice('Slurm', {
  ...amounts,
  queues: ['short', 'gpu'],
  queueDetails: [
    { name: 'short', isDefault: true, ...amounts },
    { name: 'gpu', isDefault: false, ...amounts, gpus: [{ type: 'a100', max: 2 }] },
  ],
  accounts: ['lab', 'course'],
  qos: ['normal'],
  images: [],
  timeLimits: true,
  custom: true,
})
const profile = (name: string, changes: Partial<Profile> = {}): Profile => ({
  name,
  title: name,
  cpus: 1,
  memoryBytes: null,
  cluster: null,
  options: null,
  ...changes,
})

/** Shows the form for this draft: the labels of its fields, its problems and its request. */
function form(
  changes: Partial<ResourceDraft>,
  { clusters = [LOCAL, SLURM], profiles = [] as readonly Profile[] } = {},
) {
  const draft = { ...NO_CHOICE, ...changes }
  const view = resourceView(draft, clusters, profiles)
  return {
    labels: view.fields.map(({ label }) => label),
    problems: resourceProblems(draft, view),
    wanted: requestedResources(draft, view),
    view,
  }
}

t.test('without another cluster and profiles there is nothing to choose', (t) => {
  for (const clusters of [[LOCAL], []]) {
    const { labels, problems, wanted } = form({}, { clusters })
    t.strictSame({ labels, problems, wanted }, { labels: [], problems: {}, wanted: {} })
  }
  t.same(form({}, { clusters: [LOCAL], profiles: [profile('small')] }).wanted, { profile: 'small' })
  t.end()
})

t.test('shows only choices that the cluster has', (t) => {
  t.same(form({}).wanted, {})
  t.same(form({ cluster: 'Slurm' }).labels, [
    'Partition',
    'Processors',
    'Memory in GiB',
    'Time limit',
    'Account',
  ])
  const gpu = form({ cluster: 'Slurm', queue: 'gpu', gpus: '1' })
  t.ok(gpu.labels.includes('GPUs'))
  t.same(gpu.wanted, { cluster: 'Slurm', options: { queue: 'gpu', gpus: 1 } })
  const times = gpu.view.fields.find(({ field }) => field === 'timeLimitSeconds')?.choices
  t.same(
    times?.map(({ label }) => label),
    ['Default', '1 hour', '2 hours', '4 hours'],
  )
  t.end()
})

t.test('shows at the field what the cluster cannot do', (t) => {
  const problems = (draft: Partial<ResourceDraft>) => form({ cluster: 'Slurm', ...draft }).problems
  t.same(problems({ cpus: '8', memoryMib: '1,5' }), {})
  t.match(problems({ cpus: '9' }), { cpus: /at most 8 processors/ })
  t.match(problems({ memoryMib: '33' }), { memoryMib: /at most 32768 MiB/ })
  t.match(problems({ cpus: 'many' }), { cpus: 'Enter a number above 0.' })
  t.end()
})

t.test('a profile hides what it decides, and can name the cluster', (t) => {
  const gpu = profile('gpu', { cluster: 'Slurm', options: { queue: 'gpu', gpus: 1 } })
  const profiles = [profile('small'), gpu]
  t.same(form({}, { profiles }).wanted, { profile: 'small' })
  const chosen = form({ profile: 'gpu' }, { profiles })
  t.same(chosen.wanted, { cluster: 'Slurm', profile: 'gpu' })
  t.same(chosen.labels, ['Time limit', 'Account'])
  const free = form({ cluster: 'Slurm', profile: CUSTOM }, { profiles })
  t.match(free.problems, { cpus: /how many processors/ })
  t.same(form({ cluster: 'Slurm', profile: CUSTOM, cpus: '2' }, { profiles }).wanted, {
    cluster: 'Slurm',
    options: { cpus: 2 },
  })
  t.end()
})

t.test('a copy of a session starts with its choices', (t) => {
  const options = { cpus: 2, memoryMib: 1536, queue: 'gpu', timeLimitSeconds: 14_400 }
  const draft = resourcesLike({ cluster: 'Slurm', profile: null, options })
  t.same(form(draft).wanted, { cluster: 'Slurm', options })
  t.same(form(resourcesLike({ cluster: null, profile: null })).wanted, {})
  t.end()
})

t.test('keeps the cluster of a copied job while the clusters are unknown', (t) => {
  const draft = resourcesLike({ cluster: 'Slurm', profile: 'gone' })
  t.same(form(draft, { clusters: [] }).wanted, { cluster: 'Slurm' })
  t.end()
})

t.test('names the default time and memory of the partition', async (t) => {
  const defaults = { cpus: 1, memoryMibPerCpu: 512, seconds: 1800 }
  const clusters = [
    { ...SLURM, queueDetails: [{ name: 'short', isDefault: true, ...amounts, defaults }] },
  ]
  const { fields } = form({ cpus: '4' }, { clusters }).view
  t.strictSame(
    fields.slice(1, 4).map(({ hint, choices }) => choices?.[0]?.label ?? hint),
    ['Default 1, at most 8', 'Default 2, at most 32', 'Default (30 minutes)'],
  )
})

t.test('offers the images that have the IDE, by their titles', async (t) => {
  const imageDetails = [
    { name: 'py', title: 'Python', ides: ['jupyterlab'] },
    { name: 'r', title: 'R', ides: ['rstudio'] },
    { name: 'all' },
  ]
  const clusters = [{ ...LOCAL, images: ['py', 'r', 'all'], imageDetails }]
  const draft = { ...NO_CHOICE, image: 'py' }
  const shown = (ide: string | null) => {
    const view = resourceView(draft, clusters, [], ide)
    return [view.fields[0]?.choices?.map(({ label }) => label), requestedResources(draft, view)]
  }
  t.strictSame(shown('rstudio'), [['Default (R)', 'R', 'all'], {}])
  t.strictSame(shown(null), [
    ['Default (Python)', 'Python', 'R', 'all'],
    { options: { image: 'py' } },
  ])
})

t.test(
  "without profiles, users choose only the number of the nodes' GPUs, if they may",
  async (t) => {
    const draft = { ...NO_CHOICE, gpus: '2' }
    const viewOf = (custom: boolean) => {
      const nodeGpus = { total: 4, free: 4, mostFree: 4, custom }
      return resourceView(draft, [{ ...LOCAL, gpus: [{ type: '', max: 4 }], nodeGpus }], [])
    }
    t.strictSame(
      viewOf(true).fields.map(({ field }) => field),
      ['gpus'],
    )
    t.strictSame(requestedResources(draft, viewOf(true)), { options: { gpus: 2 } })
    t.strictSame(viewOf(false).fields, [])
  },
)

t.test('the dialog says how many GPUs are free, and warns if one server has too few', async (t) => {
  t.equal(supplyWords({ total: 4, free: 2, mostFree: 2 }, 2), '2 of 4 GPUs free.')
  t.match(supplyWords({ total: 4, free: 2, mostFree: 1 }, 2), /at most 1 on one server\. Until/)
})
