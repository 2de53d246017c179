import { readFileSync } from 'node:fs'
import t from 'tap'
import { readKubeConfig } from '../../../../src/launcher/plugins/kubernetes/api.ts'
import { readChoices } from '../../../../src/launcher/plugins/kubernetes/choices.ts'
import {
  jobManifest,
  secretManifest,
} from '../../../../src/launcher/plugins/kubernetes/manifests.ts'
import { toJobState } from '../../../../src/launcher/plugins/kubernetes/job-state.ts'
import { JobTable } from '../../../../src/launcher/plugins/kubernetes/job-table.ts'
import {
  type ApiEvent,
  apiEvent,
  apiJob,
  apiPod,
  quantity,
} from '../../../../src/launcher/plugins/kubernetes/objects.ts'
import {
  parseKubernetesConfig,
  settingsFor,
} from '../../../../src/launcher/plugins/kubernetes/plugin-config.ts'
import { patched } from '../../../../src/launcher/plugins/kubernetes/pod-patch.ts'
import { idOf } from '../../../../src/launcher/plugins/kubernetes/submission.ts'
import { silent } from '../../../fixtures/silent-log.ts'
import { strictly } from '../../../fixtures/strictly.ts'
import { depsOf, submitted, templateOf } from './fixtures/pod-templates.ts'

t.test("the user's own table wins, then the last group, then everybody's", async (t) => {
  const config = parseKubernetesConfig(`
    [pods."*"]
    images = ["a"]
    max_cpus = 1
    [pods.ada]
    max_cpus = 9
    [pods."@staff"]
    images = ["b"]
    max_cpus = 2`)
  t.match(settingsFor(config, 'ada', ['staff']), strictly({ images: ['b'], max_cpus: 9 }))
  t.match(settingsFor(config, 'bob', ['staff']), strictly({ images: ['b'], max_cpus: 2 }))
  t.match(settingsFor(config, 'eve', []), strictly({ images: ['a'], max_cpus: 1 }))
})

t.test('the settings in the manual are valid', async (t) => {
  const page = readFileSync(
    new URL('../../../../docs/administrators/kubernetes.md', import.meta.url),
    'utf8',
  )
  const blocks = [...page.matchAll(/^ *```\n([^`]+)```/gm)].map(([, text = '']) => text)
  const settings = blocks.filter((text) => text.includes('[pods.'))
  t.ok(settings.length >= 2)
  for (const text of settings) t.ok(parseKubernetesConfig(text).pods)
})

t.test('a mistake in the configuration names its place', async (t) => {
  const mistakes: readonly [string, RegExp][] = [
    ['[pods."*"]\nimage = "a"', /pods\.\*: .*image/],
    ['[[pods."*".mounts]]\npath = "/home"', /mounts\.0: needs exactly one of claim, nfs/],
    ['[[pods."*".mounts]]\npath = "/h"\nclaim = "c"\ncreate_home = true', /needs programs\.image/],
    ['[pods."*".patch.spec]\nrestartPolicy = "Always"', /patch: spec\.restartPolicy: .*only once/],
    [
      '[pods."*".patch]\nspec.containers = [{ name = "job", command = ["x"] }]',
      /comes from the job/,
    ],
    ['[pods."*".patch.metadata.labels]\n"atelier/job" = "x"', /Atelier itself needs it/],
    ['namespace = "A"', /namespace: must be the name of a namespace/],
    ['namespace', /not valid TOML/],
  ]
  for (const [text, message] of mistakes) t.throws(() => parseKubernetesConfig(text), message)
})

t.test(
  'without a kubeconfig file the plugin connects to nothing but its own cluster',
  async (t) => {
    t.throws(() => readKubeConfig(undefined, {}), /kubeconfig is missing/)
    t.throws(() => readKubeConfig('/nonexistent', {}), /does not exist/)
  },
)

t.test('people choose within what the administrator allows', async (t) => {
  const config = parseKubernetesConfig(`
    [queues.gpu]
    [gpu_types.a100]
    [pods."*"]
    images = ["r:4", "python:3"]
    default_cpus = 1
    max_cpus = 4
    max_memory_mib = 1024
    max_gpus = 1`)
  const choose = (more: object) =>
    readChoices(submitted(more), settingsFor(config, 'ada', []), config)
  const limit = (type: string, value: string) => ({ resourceLimits: [{ type, value }] })
  const set = (name: string, value: string) => ({ config: [{ name, value }] })
  t.match(choose({}), { image: 'r:4', queue: null, cpus: 1, memoryMib: 1024, gpus: 0 })
  t.match(choose({ container: { image: 'python:3' }, queues: ['gpu'] }), {
    image: 'python:3',
    queue: 'gpu',
  })
  t.match(choose(set('gpuType', 'a100')), { gpuType: 'a100', gpus: 1 })
  t.match(choose(set('timeLimitSeconds', '60')), { seconds: 60 })
  const refusals: readonly [object, RegExp][] = [
    [{ container: { image: 'evil' } }, /cannot use the image evil\. Available: r:4, python:3/],
    [{ queues: ['x'] }, /no queue x\. Available: gpu/],
    [limit('cpuCount', '5'), /asked for 5 processors, but can have at most 4/],
    [limit('nvidiaGpuCount', '2'), /at most 1/],
    [limit('nvidiaGpuCount', 'x'), /whole number/],
    [set('account', 'x'), /do not support the setting account/],
    [{ mounts: [{ mountPath: '/' }] }, /do not support mounts of users/],
  ]
  for (const [more, message] of refusals) t.throws(() => choose(more), message)
})

const USUAL_MOUNTS = ['/dev/shm', '/etc/passwd', '/etc/group'].map((mountPath) => ({ mountPath }))
const START = ['/bin/sh', '-c', /^atelier_start /m, 'job']

t.test('a pod has the account, the mounts and the places that the settings say', async (t) => {
  const spec = templateOf(
    `[queues.gpu]
    node_selector = { pool = "gpu" }
    [pods."*"]
    images = ["r:4"]
    node_selector = { zone = "a" }
    mounts = [{ path = "/home", claim = "homes" }, { path = "/data", nfs = "files:/of/{user}", read_only = true }]
    [pods."*".patch.spec]
    priorityClassName = "low"
    containers = [{ name = "job", imagePullPolicy = "Always" }, { name = "logs", image = "l" }]`,
    { queues: ['gpu'], args: ['-c', 'echo $(HOME)'] },
  )
  t.match(
    spec,
    strictly({
      restartPolicy: 'Never',
      priorityClassName: 'low',
      nodeSelector: { zone: 'a', pool: 'gpu' },
      securityContext: { runAsUser: 1001, runAsGroup: 1001, supplementalGroups: [1001] },
      volumes: [
        { persistentVolumeClaim: { claimName: 'homes' } },
        { nfs: { server: 'files', path: '/of/ada' } },
        { name: 'shared-memory' },
        { name: 'account' },
      ],
      containers: [
        {
          name: 'job',
          image: 'r:4',
          imagePullPolicy: 'Always',
          // Kubernetes turns two dollar signs into one, and would otherwise replace the variable.
          command: [...START, '/bin/sh', '-c', 'echo $$(HOME)'],
          volumeMounts: [
            { mountPath: '/home' },
            { mountPath: '/data', readOnly: true },
            ...USUAL_MOUNTS,
          ],
        },
        { name: 'logs' },
      ],
    }),
  )
})

t.test('a pod can start with the Secret of another node, whose variables differ', async (t) => {
  const submission = (...names: readonly string[]) => ({
    environment: names.map((name) => ({ name, value: `the ${name}` })),
  })
  const toml = '[pods."*"]\nimages = ["a"]'
  const { containers } = templateOf(toml, submission('FIRST', 'SECOND'))
  const secret = secretManifest(depsOf(toml, submission('SECOND', 'THIRD')), 'uid')
  const { data } = secret as { readonly data: Readonly<Record<string, string>> }
  const [container] = containers as readonly { readonly env: readonly Variable[] }[]
  const values = container?.env.map(({ name, valueFrom: { secretKeyRef } }) => {
    const value = Buffer.from(data[secretKeyRef.key] ?? '', 'base64').toString()
    return [name, value, secretKeyRef.optional]
  })
  t.strictSame(values?.slice(-3), [
    ['FIRST', '', true],
    ['SECOND', 'the SECOND', true],
    // No pod starts without its Secret.
    ['ATELIER_JOB_ID', 'atelier-1', false],
  ])
})

interface Variable {
  readonly name: string
  readonly valueFrom: {
    readonly secretKeyRef: { readonly key: string; readonly optional: boolean }
  }
}

t.test('without a mount for it, the home directory is new and empty', async (t) => {
  const { volumes, containers } = templateOf('[pods."*"]\nimages = ["r:4"]')
  t.match(volumes, strictly([{ emptyDir: Object }, { name: 'shared-memory' }, { name: 'account' }]))
  t.match(containers, strictly([{ volumeMounts: [{ mountPath: '/home/ada' }, ...USUAL_MOUNTS] }]))
})

t.test('a session gets Node and the agent from the configured image', async (t) => {
  const session = {
    tags: ['agent'],
    exe: '{node}',
    args: ['{atelier}/dist/src/agent.js', '--', '{node}'],
  }
  const images = '[pods."*"]\nimages = ["r:4"]'
  const copied = templateOf(`programs.image = "atelier:1"\n${images}`, session)
  t.match(copied['initContainers'], strictly([{ name: 'programs', image: 'atelier:1' }]))
  const command = ['/run/atelier/node', '/run/atelier/dist/src/agent.js', '--', '/run/atelier/node']
  t.match(copied['containers'], strictly([{ command: [...START, ...command] }]))
  const mounted = templateOf(`programs.node = "/usr/bin/node"\n${images}`, session)
  const inPlace = ['/usr/bin/node', '/usr/lib/atelier/dist/src/agent.js', '--', '/usr/bin/node']
  t.match(mounted['containers'], strictly([{ command: [...START, ...inPlace] }]))
  t.match(
    templateOf(images, { ...session, tags: [] })['containers'],
    strictly([{ command: [...START, session.exe, ...session.args] }]),
  )
})

t.test('the entrypoint of an image runs only if a pattern names the image', async (t) => {
  const cases = [
    ['mirror.example.org/jupyter/scipy-notebook:2025', '', true],
    ['example.org/atelier-sessions:1', '', false],
    ['example.org/lab:1', 'entrypoint_images = ["example.org/*"]', true],
    ['example-org/lab:1', 'entrypoint_images = ["example.org/*"]', false],
    ['jupyter/base-notebook', 'entrypoint_images = []', false],
  ] as const
  for (const [image, setting, runs] of cases) {
    const { containers } = templateOf(`[pods."*"]\nimages = ["${image}"]\n${setting}`)
    const [container = {}] = containers as readonly object[]
    t.strictSame(['args' in container, 'command' in container], [runs, !runs], image)
  }
})

t.test('autoscalers may evict only helpers', async (t) => {
  for (const isHelper of [false, true]) {
    const tags = isHelper ? ['agent', 'helper'] : ['agent']
    const annotations = {
      'cluster-autoscaler.kubernetes.io/safe-to-evict': String(isHelper),
      'karpenter.sh/do-not-disrupt': String(!isHelper),
    }
    t.match(jobManifest(depsOf('[pods."*"]\nimages = ["a"]', { tags })), {
      spec: { template: { metadata: { annotations } } },
    })
  }
})

t.test('the attempts of one submission have the same id, and no others', async (t) => {
  const id = (user: string, ...tags: string[]) => idOf({ user, tags })
  t.equal(id('ada', 'a', 'key:1'), id('ada', 'b', 'key:1'))
  t.not(id('ada', 'key:1'), id('bob', 'key:1'))
  t.not(id('ada', 'key:1'), id('ada', 'key:2'))
  t.not(id('ada'), id('ada'))
})

t.test('a patch merges lists by name or mount path', async (t) => {
  const before = {
    list: [{ name: 'a', x: 1 }, { name: 'b' }],
    volumeMounts: [{ name: 'v', mountPath: '/1' }],
  }
  const patch = {
    list: [{ name: 'a', y: 2 }, { key: 'c' }],
    volumeMounts: [{ name: 'v', mountPath: '/2' }],
  }
  t.same(patched(before, patch), {
    list: [{ name: 'a', x: 1, y: 2 }, { name: 'b' }, { key: 'c' }],
    volumeMounts: [
      { name: 'v', mountPath: '/1' },
      { name: 'v', mountPath: '/2' },
    ],
  })
})

t.test('quantities have units', async (t) => {
  const values = ['1500m', '2Gi', '3', '2k', 'x', undefined]
  t.same(values.map(quantity), [1.5, 2 ** 31, 3, 2000, 0, 0])
})

t.test('a job is running although its pod was reported long before the job', async (t) => {
  const table = new JobTable({ log: silent })
  const metadata = { name: 'atelier-1', labels: { 'atelier/job': 'atelier-1' } }
  const state = { running: { startedAt: '2026-01-01T00:00:00Z' } }
  const status = { phase: 'Running', containerStatuses: [{ name: 'job', state }] }
  table.seePod(apiPod.parse({ metadata, status }))
  table.clean()
  const manifest = jobManifest(depsOf('[pods."*"]\nimages = ["a"]')) as { metadata: object }
  table.seeJob(apiJob.parse({ ...manifest, spec: { parallelism: 1 } }))
  t.match(table.get('atelier-1'), { record: { status: 'Running' } })
})

t.test('a pod is deleted although its node has forgotten that its program ran', async (t) => {
  const metadata = { name: 'atelier-1', deletionTimestamp: '2026-01-01T00:00:00Z' }
  const state = { waiting: { reason: 'ContainerCreating' } }
  const status = { phase: 'Failed', containerStatuses: [{ name: 'job', state }] }
  const pod = apiPod.parse({ metadata, status })
  const seen = { job: apiJob.parse({ metadata, spec: {} }), event: undefined, memoryMib: null }
  t.match(toJobState({ ...seen, pods: [{ pod, isGone: false, hasStarted: true }] }), {
    status: 'Killed',
    statusMessage: 'The pod of the job was deleted in Kubernetes.',
  })
})

t.test('a pod that its node has ended is no success', async (t) => {
  const metadata = { name: 'a', uid: 'a', resourceVersion: '1' }
  const end = (more: object, terminated: object = { exitCode: 0 }, event?: ApiEvent) => {
    const status = { containerStatuses: [{ name: 'job', state: { terminated } }], ...more }
    const pods = [{ pod: apiPod.parse({ metadata, status }), isGone: false }]
    return toJobState({
      job: apiJob.parse({ metadata, spec: {} }),
      pods,
      event,
      memoryMib: 1,
    })
  }
  const message = 'Pod was terminated in response to imminent node shutdown.'
  const condition = {
    type: 'DisruptionTarget',
    status: 'True',
    reason: 'TerminationByKubelet',
    message,
  }
  for (const status of [{ reason: 'Terminated', message }, { conditions: [condition] }])
    t.match(end(status), { status: 'Killed', statusMessage: /node shutdown/ })
  const evicted = apiEvent.parse({ metadata, involvedObject: metadata, reason: 'Evicted' })
  t.equal(end({ phase: 'Succeeded' }, undefined, evicted).status, 'Killed')
  t.equal(end({ reason: 'Preempting' }).status, 'Killed')
  t.equal(end({}, { exitCode: 255, reason: 'Unknown' }).status, 'Failed')
  t.equal(end({}, { exitCode: 0, reason: 'OOMKilled' }).statusCode, 'Interrupted')
  t.hasStrict(end({}), { status: 'Finished', statusCode: undefined })
})
