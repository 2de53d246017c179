import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { kubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'
import { FAMILIES, type Family, layoutOf } from '../image-families/families.ts'
import { spendFirstDay, startUser } from '../image-families/first-day.ts'

const nameOf = ({ name }: Family) => `localhost/atelier-test/${name}:1`
const [, stacks] = FAMILIES as [Family, Family]
/** By this name, the entrypoint of the image runs. */
const PUBLISHED = 'localhost/jupyter/stand-in-notebook:1'

// Unlike other tests, the pods get no libraries of this machine.
const mounts = [
  { path: '/home', host_path: '/home' },
  ...[process.execPath, process.cwd()].map((path) => ({ path, host_path: path, read_only: true })),
]
const { configFile, directory } = await kubernetesNamespace(t, {
  pods: { images: [...FAMILIES.map(nameOf), PUBLISHED], mounts },
})

const socket = join(TEST_CACHE, 'kubernetes/run/containerd.sock')
const containerd = (...args: readonly string[]) =>
  execa('ctr', ['--address', socket, '--namespace', 'k8s.io', 'images', ...args])
for (const family of FAMILIES) {
  const archive = join(directory, 'image.tar')
  const target = `oci-archive:${archive}:${nameOf(family)}`
  await execa('skopeo', ['copy', '--quiet', layoutOf(family), target])
  await containerd('import', archive)
  t.teardown(() => containerd('remove', nameOf(family)))
}
await containerd('tag', '--force', nameOf(stacks), PUBLISHED)
t.teardown(() => containerd('remove', PUBLISHED))

const { bench } = await startUser(t, {
  ides: { in_images: ['jupyterlab'] },
  launcher: { clusters: { pods: { type: 'kubernetes', config_file: configFile } } },
})
const images = [
  ...FAMILIES.map((family) => [family, nameOf(family)] as const),
  [stacks, PUBLISHED] as const,
]
for (const [family, image] of images) {
  const choice = { cluster: 'pods', options: { image } }
  await t.test(`a first day in ${image}`, (t) =>
    spendFirstDay(t, family, { bench, choice, lendsJupyter: false }),
  )
}
