import { cp, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { loadPage, renameAssets } from '../../fixtures/clients/page-assets.ts'

const PROJECT = fileURLToPath(new URL('../../..', import.meta.url))

t.test('a page loads even if its assets come from a node of another version', async (t) => {
  const place = await dataDirectory(t)
  for (const part of ['dist', 'package.json']) {
    await cp(join(PROJECT, part), join(place, part), { recursive: true })
  }
  await symlink(join(PROJECT, 'node_modules'), join(place, 'node_modules'))
  await renameAssets(join(place, 'dist/web'))
  const cluster = await startTestCluster(t, { nodes: 1 })
  const newer = await cluster.add('node-2')
  await newer.change(join(place, 'dist/src/main.js'))
  const addresses = [...cluster.nodes, newer].map(({ address }) => address)

  const pages = await Promise.all(
    [addresses, addresses.toReversed()].map(([one, other]) =>
      loadPage((path) => fetch(`${path === '/' ? one : other}${path}`)),
    ),
  )
  for (const { failures, paths } of pages) {
    t.strictSame(failures, [])
    t.ok(paths.length > 10, 'assets that load later are also available')
  }
  const [old, young] = pages.map(({ paths }) => paths.filter((path) => path !== '/'))
  t.notOk(
    old?.some((path) => young?.includes(path)),
    'the versions have no asset in common',
  )
})
