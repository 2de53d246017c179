import { readFileSync } from 'node:fs'
import t from 'tap'
import { settingsFor } from '../../../src/launcher/plugins/kubernetes/plugin-config.ts'
import { userLimits } from '../../../src/placement/limits.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { launcherObjects } from '../../fixtures/kubernetes/launcher-objects.ts'
import { manifests } from './fixtures/chart.ts'
import { configOf, named, pluginConfigOf, podOf } from './fixtures/objects.ts'

const { version } = JSON.parse(
  readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'),
) as { version: string }

t.test('the settings for the pods of sessions', (t) => {
  const all = manifests({
    imagePullSecrets: ['site'],
    imagePuller: { enabled: true, extraImages: ['extra:1'] },
    groupOrder: ['@students', '@admins'],
    config: { limits: { '@students': { sessions: 1 }, '@admins': { sessions: 9 } } },
    sessionPods: {
      plugin: {
        pods: {
          '*': {
            mounts: [{ path: '/data', claim: 'datasets' }],
            pull_secrets: ['more'],
            node_selector: { pool: 'users' },
          },
          '@students': { max_cpus: 2, mounts: [], images: ['course:1', '*'] },
          '@admins': { max_cpus: 16, patch: { spec: { containers: [{ name: 'helper' }] } } },
          '@lab': { mounts: [{ path: '/home/', nfs: 'files:/homes' }], pull_secrets: ['lab'] },
          ada: { mounts: [{ path: '/home/shared', claim: 'projects' }] },
          bob: { mounts: [{ path: '/home/bob', claim: 'bob' }] },
        },
      },
    },
  })
  const of = (user: string, ...groups: string[]) => settingsFor(pluginConfigOf(all), user, groups)
  const mountsOf = (user: string, ...groups: string[]) =>
    of(user, ...groups).mounts?.map(({ path, claim, nfs }) => `${path} ${claim ?? nfs}`)

  t.test('every list of mounts has the homes', (t) => {
    const homes = '/home/{user} atelier-homes'
    t.strictSame(mountsOf('eve'), [homes, '/data datasets'])
    t.strictSame(mountsOf('eve', 'admins'), [homes, '/data datasets'])
    t.strictSame(mountsOf('eve', 'students'), [homes])
    t.strictSame(mountsOf('ada'), [homes, '/home/shared projects'])
    t.end()
  })

  t.test('a list that has its own homes keeps them', (t) => {
    t.strictSame(mountsOf('eve', 'lab'), ['/home/ files:/homes'])
    t.strictSame(mountsOf('bob'), ['/home/bob bob'])
    t.end()
  })

  t.test('every list of pull secrets has those of the chart', (t) => {
    t.strictSame(of('eve').pull_secrets, ['site', 'more'])
    t.strictSame(of('eve', 'lab').pull_secrets, ['site', 'lab'])
    t.end()
  })

  t.test('the last group in groupOrder wins, not the last in the alphabet', (t) => {
    const groups = ['admins', 'students']
    t.equal(of('eve', ...groups).max_cpus, 16)
    t.equal(userLimits(configOf(t, all).limits, 'eve', groups).sessions, 9)
    t.end()
  })

  t.test('the servers of sessions pull all images ahead', (t) => {
    const pod = podOf(named(all, 'DaemonSet', 'atelier-image-puller'))
    t.strictSame(
      pod.containers.map(({ image }) => image),
      [`atelier-sessions:${version}`, 'course:1', `atelier:${version}`, 'extra:1'],
    )
    const imagePullSecrets = ['site', 'more', 'lab'].map((name) => ({ name }))
    t.match(pod, strictly({ nodeSelector: { pool: 'users' }, imagePullSecrets }))
    t.end()
  })
  t.end()
})

t.test('each user can get a volume instead of a folder in a shared one', (t) => {
  const all = manifests({
    homes: { perUser: true, size: '10Gi', storageClass: 'fast' },
    sessionPods: { plugin: { pods: { '@lab': { home_volume: { size: '1Ti' } } } } },
  })
  const { home_volume: volume, mounts } = settingsFor(pluginConfigOf(all), 'eve', [])
  t.match(volume, { size: '10Gi', storage_class: 'fast', access_mode: 'ReadWriteOnce' })
  t.equal(mounts, undefined)
  t.match(settingsFor(pluginConfigOf(all), 'eve', ['lab']).home_volume, { storage_class: 'fast' })
  t.notOk(all.some(({ kind }) => kind === 'PersistentVolumeClaim'))

  const granted = rightsOf(named(all, 'Role'))
  const wanted = rightsOf(launcherObjects().find(({ kind }) => kind === 'Role'))
  t.ok(wanted.includes('create persistentvolumeclaims'))
  t.strictSame(
    wanted.filter((right) => !granted.includes(right)),
    [],
    'the Launcher has all rights that the manual of the plugin lists',
  )
  t.notOk(granted.includes('delete persistentvolumeclaims'))
  t.end()
})

function rightsOf(role: object | undefined): readonly string[] {
  const { rules } = role as { rules: readonly { resources: string[]; verbs: string[] }[] }
  return rules.flatMap(({ resources, verbs }) =>
    resources.flatMap((resource) => verbs.map((verb) => `${verb} ${resource}`)),
  )
}

t.test('pods get a memory limit, unless the site has its own', (t) => {
  const memoryOf = (pods: object, config = {}) => {
    const all = manifests({ sessionPods: { plugin: { pods } }, config })
    const settings = settingsFor(pluginConfigOf(all), 'eve', ['lab'])
    return [settings.default_memory_mib, settings.memory_request_ratio]
  }
  t.strictSame(memoryOf({}), [4096, 0.25])
  t.strictSame(memoryOf({}, { profiles: { small: { memory_mib: 1024 } } }), [4096, undefined])
  t.strictSame(memoryOf({ '*': { default_memory_mib: 512 } }), [512, undefined])
  t.strictSame(memoryOf({ '*': { max_memory_mib: 512 } }), [undefined, undefined])
  t.strictSame(memoryOf({ '@lab': { max_memory_mib: 512 } }), [512, undefined])
  t.end()
})
