import t, { type Test } from 'tap'
import { AtelierError } from '../../src/errors.ts'
import { imageStore } from '../../src/database/stores/images/image-store.ts'
import { ImageNotReady, SiteImages } from '../../src/images/site-images.ts'
import { SyncImages } from '../../src/images/sync-images.ts'
import type { ImageOrder, ImageStatus } from '../../src/launcher/service/images/image-protocol.ts'
import { database as newDatabase, migrated } from '../fixtures/database.ts'

const digest = (letter: string) => `sha256:${letter.repeat(64)}`
const [A, B, C] = [digest('a'), digest('b'), digest('c')]
const SOURCE = 'docker://registry.example/tools:1'
const WORK = { cluster: null, options: { image: 'tools' } }

/** Returns a node with a real database. Its Launcher resolves every source to `digest`, and reports `status`. */
async function startNode(t: Test) {
  const database = await migrated(t, await newDatabase(t))
  await database.query(`insert into atelier.nodes (name, installation, boot_id, url, version, lease_until)
    values ('one', 'x', 'y', 'http://127.0.0.1:1', '1.0.0', now() + interval '1 day')`)
  const launcher = {
    digest: A,
    status: { state: 'ready', problem: null } as ImageStatus,
    error: undefined as Error | undefined,
    orders: [] as ImageOrder[],
    resolve: async () => launcher.digest,
    async apply(order: ImageOrder) {
      if (launcher.error) throw launcher.error
      launcher.orders.push(order)
      return { statuses: order.wanted.map(() => launcher.status), isEmpty: true }
    },
  }
  const awaited = new Set<string>()
  const deps = { node: 'one', store: imageStore(database), server: launcher }
  const images = new SiteImages({ ...deps, clusters: ['Local', null], sync: () => {} })
  const task = new SyncImages({ ...deps, images, awaited: () => awaited })
  const update = (next: string) => ((launcher.digest = next), images.update('tools'))
  await images.add('tools', SOURCE)
  return { images, task, launcher, awaited, update }
}

t.test(
  'a name stands for one digest until it is updated, and can return to an earlier one',
  async (t) => {
    const { images, launcher, update } = await startNode(t)
    launcher.digest = B
    await t.rejects(images.add('tools', SOURCE), { code: 'IMAGE_EXISTS' })
    t.equal(await images.choose(WORK), A)
    await update(B)
    t.equal(await images.choose(WORK), B)
    t.equal(await images.choose({ ...WORK, imageDigest: A }), A)
    await update(A)
    t.equal(await images.choose(WORK), A)
    await t.rejects(images.update('other', SOURCE), { code: 'IMAGE_NOT_FOUND' })
  },
)

t.test('other clusters have their own images', async (t) => {
  const { images } = await startNode(t)
  t.strictSame([images.namesIn('Local'), images.namesIn('Slurm')], [['tools'], undefined])
  const elsewhere = { ...WORK, cluster: 'Slurm', python: '/usr/bin/python3' }
  t.strictSame(
    [await images.choose(elsewhere), await images.reference(elsewhere)],
    [undefined, undefined],
  )
})

t.test('a version of the server is refused together with an image', async (t) => {
  const { images } = await startNode(t)
  await t.rejects(
    images.choose({ ...WORK, python: '/usr/bin/python3' }),
    /python: an image has its own Python/,
  )
  await t.rejects(images.choose({ ...WORK, r: '/usr/bin/R' }), /r: an image has its own R/)
})

t.test('work waits until its node has the image, and fails after its removal', async (t) => {
  const { images, task, launcher } = await startNode(t)
  t.ok((await images.reference(WORK).catch((error: unknown) => error)) instanceof ImageNotReady)
  launcher.status = { state: 'failed', problem: 'The disk is full.' }
  await task.run()
  await t.rejects(
    images.reference(WORK),
    /^Waiting until the server one has fetched .* The disk is full\.$/,
  )
  t.equal(images.isReadyOn('one', WORK), false)
  launcher.status = { state: 'ready', problem: null }
  await task.run()
  t.equal(await images.reference(WORK), `tools@${A}`)
  t.equal(images.isReadyOn('one', WORK), true)
  await images.remove('tools')
  await t.rejects(images.reference({ ...WORK, imageDigest: A }), { code: 'BAD_REQUEST' })
})

t.test('an update forgets the failure of the request before it', async (t) => {
  const { task, launcher, update } = await startNode(t)
  launcher.status = { state: 'failed', problem: 'No route.' }
  await task.run()
  t.strictSame((await update(A)).nodes, [{ node: 'one', status: undefined }])
})

t.test(
  'a node fetches the current version and those of its waiting jobs, and keeps the previous one',
  async (t) => {
    const { task, launcher, awaited, update } = await startNode(t)
    const ordered = async () => {
      await task.run()
      const { wanted = [], kept } = launcher.orders.at(-1) ?? {}
      return [wanted.map((image) => image.digest), kept]
    }
    await update(B)
    await update(C)
    t.strictSame(await ordered(), [[C], [B]])
    awaited.add(A)
    t.strictSame(await ordered(), [[C, A], [B]])
  },
)

t.test(
  'a Launcher that cannot run images is reported, and a silent one changes nothing',
  async (t) => {
    const { images, task, launcher } = await startNode(t)
    const state = async (error?: Error) => {
      launcher.error = error
      await task.run()
      return (await images.list())[0]?.nodes[0]?.status?.state
    }
    t.equal(await state(), 'ready')
    t.equal(await state(new AtelierError('LAUNCHER_UNAVAILABLE')), 'ready')
    t.equal(await state(new AtelierError('IMAGE_UNUSABLE')), 'failed')
  },
)
