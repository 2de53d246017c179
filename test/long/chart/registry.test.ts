import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { parse } from 'yaml'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtVersion } from '../../fixtures/hosts/built-package.ts'
import { LOGIN, startRegistry } from '../images/image-site.ts'
import { Release } from './chart-release.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'

t.test(
  'one command pushes the images to a private registry, and the chart runs with the values that it prints',
  async (t) => {
    const folder = await dataDirectory(t)
    const registry = `127.0.0.1:${(await startRegistry(t, { hasPassword: true })).port}`
    const login = `${LOGIN.user}:${LOGIN.password}`
    const env = { REGISTRY_AUTH_FILE: join(folder, 'auth.json') }
    const push = () => execa(join(import.meta.dirname, 'chart-images.sh'), [registry], { env })
    await t.rejects(push(), new RegExp(`needs a sign-in, run: buildah login ${registry}`))
    await writeFile(
      env.REGISTRY_AUTH_FILE,
      JSON.stringify({ auths: { [registry]: { auth: btoa(login) } } }),
    )

    const { stdout } = await push()
    const values = parse(stdout) as object
    t.strictSame(values, { image: { repository: `${registry}/atelier`, tag: builtVersion() } })
    for (const name of ['atelier', 'atelier-sessions']) {
      const tags = await fetch(`http://${registry}/v2/${name}/tags/list`, {
        headers: { authorization: `Basic ${btoa(login)}` },
      })
      t.strictSame(await tags.json(), { name, tags: [builtVersion()] })
    }

    // The cluster has its own loopback interface, so the client of containerd pulls for it.
    const containerd = [
      '--address',
      join(TEST_CACHE, 'kubernetes/run/containerd.sock'),
      '--namespace',
      'k8s.io',
    ]
    const image = `${registry}/atelier:${builtVersion()}`
    await execa('ctr', [...containerd, 'images', 'pull', '--plain-http', '--user', login, image], {
      stdout: 'ignore',
    })
    t.teardown(async () => void (await execa('ctr', [...containerd, 'images', 'remove', image])))
    const release = await Release.create(t)
    const unstored = { size: '' }
    await release.install({
      ...values,
      replicas: 1,
      homes: unstored,
      jobOutput: unstored,
      postgres: unstored,
    })
    t.equal(
      (await release.kubectl('exec', 'atelier-0', '--', 'atelier', '--version')).trim(),
      builtVersion(),
    )
  },
)
