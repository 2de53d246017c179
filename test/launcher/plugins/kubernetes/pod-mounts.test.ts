import t from 'tap'
import { claimName } from '../../../../src/launcher/plugins/kubernetes/home-volume.ts'
import { userLabels } from '../../../../src/launcher/plugins/kubernetes/labels.ts'
import { parseKubernetesConfig } from '../../../../src/launcher/plugins/kubernetes/plugin-config.ts'
import { homeWarning, storageOf } from '../../../../src/launcher/plugins/kubernetes/user-mounts.ts'
import { strictly } from '../../../fixtures/strictly.ts'
import { ADA, depsOf, templateOf } from './fixtures/pod-templates.ts'

const PODS = 'programs.image = "atelier"\n[pods."*"]\nimages = ["a"]\n'
const HOMES = '{ path = "/home/{user}", claim = "homes", sub_path = "{user}", create_home = true }'
const VOLUME = 'home_volume = { size = "1Gi" }\n'

t.test('init containers get the resources of the program, but no GPUs', async (t) => {
  const { initContainers } = templateOf(
    `${PODS}default_cpus = 2
    default_memory_mib = 512
    cpu_request_ratio = 0.5
    mounts = [${HOMES}]
    patch.spec.initContainers = [
      { name = "plain" },
      { name = "own", resources.limits.cpu = "1" },
      { name = "sidecar", restartPolicy = "Always" },
    ]`,
    { tags: ['agent'], resourceLimits: [{ type: 'nvidiaGpuCount', value: '1' }] },
  )
  const same = {
    limits: { cpu: '2000m', memory: '512Mi' },
    requests: { cpu: '1000m', memory: '512Mi' },
  }
  t.strictSame(
    (initContainers as readonly { resources?: object }[]).map(({ resources }) => resources),
    [same, same, same, { limits: { cpu: '1' } }, undefined],
  )
})

t.test('root creates a home only if the namespace and the settings allow it', async (t) => {
  const asRoot = strictly([{ securityContext: { runAsUser: 0 } }])
  t.match(templateOf(`${PODS}mounts = [${HOMES}]`)['initContainers'], asRoot)
  for (const spec of [
    templateOf(`${PODS}mounts = [${HOMES}]`, {}, { isRestricted: true }),
    templateOf(`${PODS}mounts = [${HOMES.replace('true', '"user"')}]`),
  ]) {
    t.notMatch(spec['initContainers'], asRoot)
    t.match(JSON.stringify(spec['initContainers']), '"/run/atelier-homes/ada"')
  }
})

t.test('mounts of the same claim share a volume', async (t) => {
  const spec = templateOf(
    `${PODS}mounts = [${HOMES}, { path = "/all", claim = "homes", read_only = true }]`,
  )
  const claim = { name: 'mount-0', persistentVolumeClaim: { claimName: 'homes', readOnly: false } }
  t.match(spec['volumes'], strictly([claim, { name: 'shared-memory' }, { name: 'account' }]))
  t.match(
    JSON.stringify(spec['containers']),
    '{"name":"mount-0","mountPath":"/all","readOnly":true}',
  )
})

t.test('an empty directory does not hide a home that a patch mounts', async (t) => {
  const patch =
    'patch.spec.containers = [{ name = "job", volumeMounts = [{ name = "h", mountPath = "/home" }] }]'
  t.notMatch(JSON.stringify(templateOf(PODS + patch)), '"mountPath":"/home/ada"')
})

t.test(
  "a user's volume replaces the shared home, and never changes the group of shared data",
  async (t) => {
    const data = (more: string) => `mounts = [${HOMES}, { path = "/data", claim = "data"${more} }]`
    const alone = templateOf(PODS + VOLUME + data(', read_only = true'))
    t.match(alone, strictly({ securityContext: { fsGroup: 1001 }, initContainers: [] }))
    t.match(JSON.stringify(alone), '"claimName":"home-ada"')
    t.notMatch(JSON.stringify(alone), '"claimName":"homes"')
    const shared = templateOf(PODS + VOLUME + data(''))
    t.notMatch(JSON.stringify(shared), '"fsGroup"')
    t.match(shared['initContainers'], strictly([{ name: 'home' }]))
  },
)

t.test('a home that keeps no files has a warning', async (t) => {
  const warningOf = (keys: string) => homeWarning(depsOf(PODS + keys).settings, ADA)
  t.match(warningOf('mounts = [{ path = "/data", claim = "data" }]'), /home\/ada is temporary/)
  t.match(warningOf('mounts = [{ path = "/home", empty = true }]'), /is temporary/)
  t.match(warningOf('mounts = [{ path = "/home", claim = "c", read_only = true }]'), /is read-only/)
  t.equal(warningOf(`mounts = [{ path = "/home", empty = true }, ${HOMES}]`), undefined)
  t.equal(warningOf(VOLUME), undefined)
})

t.test('the plugin names each place that keeps files under the name of a user', async (t) => {
  for (const [keys, ...places] of [
    [''],
    ['mounts = [{ path = "/data", claim = "data" }, { path = "/home", empty = true }]'],
    [VOLUME, 'the volume claim home-ada'],
    [`mounts = [${HOMES}]`, 'the folder ada in the volume claim homes'],
    ['mounts = [{ path = "/home", nfs = "nas:/homes" }]', 'the directory nas:/homes/ada'],
    [
      `${VOLUME}mounts = [{ path = "/scratch", claim = "scratch-{user}" }]`,
      'the volume claim home-ada',
      'the volume claim scratch-ada',
    ],
  ] as const) {
    const { settings } = depsOf(PODS + keys)
    for (const home of [ADA.home, undefined])
      t.strictSame(storageOf(settings, 'ada', home), places, keys)
  }
})

t.test('each user has another claim, with a name that Kubernetes accepts', async (t) => {
  const nameOf = (user: string) => claimName({ claim: 'home-{user}' }, user)
  const long = 'a'.repeat(31)
  const imitation = nameOf('Ada').slice('home-'.length)
  const users = [
    'ada',
    'Ada',
    'a.da',
    'a-da',
    'ada@example.org',
    '艾达',
    `${long}-1`,
    `${long}-2`,
    imitation,
  ]
  const names = users.map(nameOf)
  t.equal(names[0], 'home-ada')
  t.equal(new Set(names).size, users.length)
  for (const name of names) t.match(name, /^[a-z0-9][-a-z0-9]{0,61}[a-z0-9]$/)
})

t.test('a mistake in the volume names its key', async (t) => {
  const parse = (keys: string) => () => parseKubernetesConfig(`${PODS}home_volume = { ${keys} }`)
  t.throws(parse('size = "10"'), /home_volume\.size: must be a size such as 10Gi/)
  t.throws(parse('size = "1Gi", claim = "home"'), /home_volume\.claim: must contain \{user\}/)
  t.throws(parse('storage_class = "fast"'), /home_volume\.size: /)
})

t.test('a helper cannot write to a temporary home', async (t) => {
  const isReadOnly = (toml: string, tags: readonly string[]) => {
    const { containers } = templateOf(`${PODS}${toml}`, { tags })
    const [job] = containers as readonly {
      volumeMounts: readonly { mountPath: string; readOnly?: true }[]
    }[]
    return job?.volumeMounts.some(({ mountPath, readOnly }) => mountPath === ADA.home && readOnly)
  }
  t.equal(isReadOnly('', ['agent', 'helper']), true)
  t.equal(isReadOnly('', ['agent']), false)
  t.equal(isReadOnly(VOLUME, ['agent', 'helper']), false)
})

t.test('users with any name get a label, which is the name if Kubernetes accepts it', async (t) => {
  const labelOf = (user: string) => userLabels(user, 'Kubernetes')['atelier/user']
  t.equal(labelOf('Ada.L'), 'Ada.L')
  t.match(labelOf('ada@example.org'), /^ada-example-org--[0-9a-f]{12}$/)
  t.not(labelOf('ada@example.org'), labelOf('ada+example.org'))
})
