import t from 'tap'
import { loadConfig } from '../../src/config/load.ts'
import { Grants, Profiles } from '../../src/placement/grants.ts'
import { userLimits } from '../../src/placement/limits.ts'
import { strictly } from '../fixtures/strictly.ts'

const MIB = 2 ** 20

function grants(...settings: string[]) {
  const config = loadConfig({ settings, dataDirectory: '/d' })
  const limits = { of: async (user: string) => userLimits(config.limits, user, []) }
  const profiles = new Profiles({ configured: () => config.profiles, limits })
  const all = new Grants({ limits, profiles })
  return async (request: Partial<Parameters<Grants['grant']>[1]>) => ({
    // As in a session, where the request applies unless the grant says otherwise.
    cluster: request.cluster ?? null,
    ...(await all.grant('ada', { ide: 'vscode', profile: null, ...request })),
  })
}

const GPU =
  'profiles.gpu={ cluster = "Slurm", queue = "gpu", gpus = 2, gpu_type = "a100", time_limit_seconds = 7200, cpus = 8 }'

t.test('a profile can choose the cluster and everything in it', async (t) => {
  const options = { queue: 'gpu', gpus: 2, gpuType: 'a100', timeLimitSeconds: 7200 }
  const grant = grants('profiles.small.cpus=1', GPU)
  t.match(await grant({ profile: 'gpu' }), { cluster: 'Slurm', options, limits: { cpus: 8 } })
  t.match(await grant({}), { profile: 'small' }, 'the first profile is the default')
  t.match(await grant({ cluster: 'Slurm' }), { profile: 'small', cluster: 'Slurm', options: null })
  t.match(await grants(GPU)({}), { profile: 'gpu', cluster: 'Slurm' })
})

t.test('a session with the settings of an earlier one gets the same again', async (t) => {
  const grant = grants(
    'limits."*".time_limit_seconds=3600',
    'limits."*".custom_resources=true',
    GPU,
  )
  const wishes = [
    { profile: 'gpu' },
    { profile: 'gpu', options: { timeLimitSeconds: 600, account: 'lab' } },
    { cluster: 'Slurm', options: { cpus: 3, memoryMib: 512, queue: 'short' } },
  ]
  for (const request of wishes) {
    const { profile, cluster, options = null, limits } = await grant(request)
    t.match(await grant({ profile, cluster, options }), { profile, cluster, options, limits })
  }
})

t.test('users choose processors, memory and GPUs up to their limits', async (t) => {
  const grant = grants('limits."*"={ cpus = 4, memory_mib = 1024, gpus = 1, processes = 99 }')
  const chosen = { cpus: 2, memoryMib: 512, gpuType: 'a100' }
  t.match(await grant({ cluster: 'Slurm', options: chosen }), {
    profile: null,
    cluster: 'Slurm',
    limits: { cpus: 2, memoryBytes: 512 * MIB, processes: 99 },
    options: { ...chosen, gpus: 1 },
  })
  const nothing = await grant({ cluster: 'Slurm' })
  t.match(nothing.limits, { cpus: null, memoryBytes: null }, 'a limit is not a reservation')
  t.match(await grant({ options: { cpus: 1 } }), { limits: { cpus: 1, memoryBytes: 1024 * MIB } })
  const refusals = [
    [{ cpus: 5 }, /^options\.cpus: your administrator allows you at most 4 processors\.$/],
    [{ memoryMib: 2000 }, /^options\.memoryMib: .* at most 1024 MiB of memory/],
    [{ gpus: 2 }, /^options\.gpus: .* at most 1 GPUs/],
  ] as const
  for (const [options, message] of refusals) {
    await t.rejects(grant({ cluster: 'Slurm', options }), { code: 'BAD_REQUEST', message })
  }
})

t.test(
  'limits name the clusters, queues and images, and the first one is the default',
  async (t) => {
    const grant = grants(
      'limits."*"={ clusters = ["Slurm", "Local"], queues = ["short", "gpu"], images = ["lab/*"], time_limit_seconds = 3600 }',
    )
    const standard = { queue: 'short', timeLimitSeconds: 3600 }
    t.match(await grant({}), { cluster: 'Slurm', options: standard })
    t.match(await grant({ cluster: 'Local' }), { cluster: 'Local', options: null })
    t.match(await grant({ options: { queue: 'gpu', image: 'lab/r:4' } }), {
      options: { queue: 'gpu', image: 'lab/r:4' },
    })
    await t.rejects(grant({ cluster: 'Other' }), {
      code: 'CLUSTER_UNKNOWN',
      message: /not allowed to use this Launcher cluster\. Available: Slurm, Local\./,
    })
    const refusals = [
      [{ queue: 'long' }, /^options\.queue: you may use: short, gpu\.$/],
      [{ image: 'other/r:4' }, /^options\.image: .* Allowed: lab\/\*\.$/],
      [{ timeLimitSeconds: 7200 }, /^options\.timeLimitSeconds: .* at most 1 hour\.$/],
    ] as const
    for (const [options, message] of refusals) await t.rejects(grant({ options }), { message })
  },
)

t.test('where profiles apply, free choice needs permission', async (t) => {
  const free = { cluster: 'Slurm', options: { cpus: 64 } }
  await t.rejects(grants('profiles.small.cpus=1')(free), {
    code: 'PROFILE_UNKNOWN',
    message: 'Your administrator lets you use resource profiles only. Choose one of these: small.',
  })
  const allowed = grants('profiles.small.cpus=1', 'limits."*".custom_resources=true')
  t.match(await allowed(free), { profile: null, limits: { cpus: 64 } })
  await t.rejects(grants('limits."*".custom_resources=false')(free), { message: /Leave these/ })
})

t.test('a choice that contradicts the profile is refused', async (t) => {
  const grant = grants(GPU)
  const refusals = [
    [{ cluster: 'Local' }, /^The resource profile gpu runs in the cluster Slurm\.$/],
    [
      { options: { queue: 'short' } },
      /^options\.queue: the resource profile gpu sets this to gpu\.$/,
    ],
    [{ options: { cpus: 1 } }, /^options\.cpus: the resource profile gpu does not allow this/],
    [{ options: { timeLimitSeconds: 7201 } }, /^options\.timeLimitSeconds: .* sets this to 7200/],
  ] as const
  for (const [wish, message] of refusals) {
    await t.rejects(grant({ profile: 'gpu', ...wish }), { message })
  }
})

t.test('users see only profiles whose cluster, queue and image they may use', async (t) => {
  const offered = async (limits: string) => {
    const config = loadConfig({ settings: [GPU, `limits."*"={ ${limits} }`], dataDirectory: '/d' })
    const of = async () => userLimits(config.limits, 'ada', [])
    return new Profiles({ configured: () => config.profiles, limits: { of } }).list('ada')
  }
  t.same(await offered('clusters = ["Local"]'), [])
  t.same(await offered('queues = ["short"]'), [])
  t.match(
    await offered('gpus = 1, time_limit_seconds = 60'),
    strictly([{ options: { gpus: 1, timeLimitSeconds: 60 } }]),
  )
  t.equal((await offered('gpus = 0'))[0]?.options?.gpus, undefined)
})
