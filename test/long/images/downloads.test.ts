import { randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { once } from 'node:events'
import { join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { BUILT_PROGRAM, startTestCluster } from '../../fixtures/cluster.ts'
import { until } from '../../fixtures/until.ts'
import {
  allowLoopbackRegistries,
  imageCommand,
  LOGIN,
  smallImage,
  startRegistry,
  storedOn,
} from './image-site.ts'

const MIB = 2 ** 20

await allowLoopbackRegistries(t)
const registry = await startRegistry(t)
const folder = await dataDirectory(t)
const authFile = join(folder, 'registries.json')
writeFileSync(authFile, '{}', { mode: 0o600 })
const cluster = await startTestCluster(t, {
  nodes: 1,
  settings: { images: { auth_file: authFile } },
})
const [node] = cluster.nodes
if (node === undefined) throw new Error('the node is missing')
const image = (...args: string[]) => imageCommand(node, ...args)
const large = await registry.push(await smallImage(t, randomBytes(8 * MIB)), 'large:1')

/** Registers a test that ends with an empty store. */
const test = (title: string, run: (t: Test) => Promise<void>) =>
  t.test(title, async (t) => {
    await run(t)
    await image('remove', 'tried')
    await until(() => storedOn(node).length === 0)
  })

/** Forwards to the registry. While `fault` is set, each connection is cut or stalls after 4 MiB. */
async function faultyLink(t: Test) {
  const link = { fault: undefined as 'cut' | 'stall' | undefined, hasStalled: false, source: '' }
  const server = createServer((client) => {
    const upstream = connect(registry.port, '127.0.0.1')
    const close = () => void [client.destroy(), upstream.destroy()]
    for (const socket of [client, upstream]) socket.on('error', close)
    client.on('close', close).pipe(upstream)
    upstream.on('end', () => client.end())
    upstream.on('data', (chunk) => {
      if (link.fault === undefined || upstream.bytesRead < 4 * MIB) client.write(chunk)
      else if (link.fault === 'cut') close()
      else link.hasStalled = true
    })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close())
  const { port } = server.address() as { port: number }
  link.source = large.source.replace(String(registry.port), String(port))
  return link
}

await test('a cut download leaves nothing, and the node tries again', async (t) => {
  const link = await faultyLink(t)
  link.fault = 'cut'
  t.match(await image('add', 'tried', link.source), {
    code: 1,
    stderr: /cannot fetch tried\. skopeo failed: .*(EOF|reset)/,
  })
  t.notOk(storedOn(node).includes(large.digest))
  link.fault = undefined
  await until(() => storedOn(node).join() === large.digest)
})

await test('a Launcher that restarts during a download begins it again', async (t) => {
  const link = await faultyLink(t)
  link.fault = 'stall'
  t.equal((await image('add', 'tried', link.source, '--no-wait')).code, 0)
  await until(() => link.hasStalled)
  t.match((await image('list')).stdout, / 0 of 1 /)
  link.fault = undefined
  await node.change(BUILT_PROGRAM)
  await until(() => storedOn(node).join() === large.digest)
})

await test('a full disk is named, and an update tries again at once', async (t) => {
  const store = join(node.directory, 'images')
  mkdirSync(store, { recursive: true })
  await execa('mount', ['-t', 'tmpfs', '-o', 'size=12m', 'tmpfs', store])
  t.teardown(async () => void (await execa('umount', ['--lazy', store])))
  t.match(await image('add', 'tried', large.source), {
    code: 1,
    stderr: `The disk is full at ${store}.`,
  })
  await execa('mount', ['-o', 'remount,size=64m', store])
  t.equal((await image('update', 'tried')).code, 0)
  t.strictSame(storedOn(node), [large.digest])
})

await test('a layer or a source with the wrong digest is refused', async (t) => {
  const wrong = await image(
    'add',
    'tried',
    large.source.replace(/:1$/, `@sha256:${'0'.repeat(64)}`),
  )
  t.match(wrong, { code: 1, stderr: /Cannot read docker:.* skopeo failed: .*manifest unknown/ })
  t.match((await image('list')).stdout, 'No images found.')

  const { source } = await registry.push(await smallImage(t, 'changed'), 'changed:1')
  const manifest = await execa('skopeo', ['inspect', '--raw', source])
  const hash =
    (JSON.parse(manifest.stdout) as { layers: { digest: string }[] }).layers
      .at(-1)
      ?.digest.slice(7) ?? ''
  const blob = join(
    registry.storage,
    'docker/registry/v2/blobs/sha256',
    hash.slice(0, 2),
    hash,
    'data',
  )
  // The header of gzip has a time there, so the layer stays valid.
  writeFileSync(blob, readFileSync(blob).fill(7, 4, 8))
  t.match(await image('add', 'tried', source), { code: 1, stderr: /digest did not match/i })
})

await test('a registry with a password needs a login, which no log shows', async (t) => {
  const closed = await startRegistry(t, { hasPassword: true })
  const { source } = await closed.push(await smallImage(t, 'private'), 'private:1')
  t.match(await image('add', 'tried', source), { code: 1, stderr: /authentication required/ })
  const inUrl = await image(
    'add',
    'tried',
    source.replace('//', `//${LOGIN.user}:${LOGIN.password}@`),
  )
  t.match(inUrl, { code: 1, stderr: /without a password/ })
  const login = ['login', '--authfile', authFile, '--username', LOGIN.user, '--password-stdin']
  await execa('skopeo', [...login, `127.0.0.1:${closed.port}`], { input: LOGIN.password })
  t.equal((await image('add', 'tried', source)).code, 0)
  for (const name of ['node.log', 'launcher.log'])
    t.notMatch(readFileSync(join(node.directory, name), 'utf8'), LOGIN.password)
})

await test('archives work, and a node refuses one that has changed', async (t) => {
  const pack = async (kind: string, version: string) => {
    const source = `${kind}-archive:${folder}/${kind} ${version}.tar`
    await execa('skopeo', ['copy', '--quiet', await smallImage(t, version), source])
    return source
  }
  const [oci, docker] = [await pack('oci', 'a'), await pack('docker', 'b')]
  t.equal((await image('add', 'tried', docker)).code, 0)
  t.equal((await image('update', 'tried', oci)).code, 0)
  await execa('cp', [
    (await pack('oci', 'c')).replace('oci-archive:', ''),
    oci.replace('oci-archive:', ''),
  ])
  const late = await cluster.add('node-2')
  await late.revive()
  await until(async () =>
    /^node-2 cannot fetch tried\. .* contains another image/m.test((await image('list')).stdout),
  )
  t.notOk(storedOn(late).some((name) => name.startsWith('sha256:')))
  await late.stop()
})

await test('an image for another processor is refused', async (t) => {
  const { source } = await registry.push(
    await smallImage(t, 'x', '--architecture=s390x'),
    'foreign:1',
  )
  t.match(await image('add', 'tried', source), { code: 1, stderr: /is for the processor s390x/ })
})

await test('an image whose layers are in zstd is unpacked', async (t) => {
  const source = `docker://127.0.0.1:${registry.port}/zstd:1`
  const from = await smallImage(t, 'in zstd')
  await execa('skopeo', ['copy', '--quiet', '--dest-compress-format=zstd', from, source])
  t.match((await execa('skopeo', ['inspect', '--raw', source])).stdout, 'tar+zstd')
  t.match(await image('add', 'tried', source), { code: 0 })
  const [stored = ''] = storedOn(node)
  const file = join(node.directory, 'images', stored.replace(':', '-'), 'rootfs/version')
  t.equal(readFileSync(file, 'utf8'), 'in zstd')
})

await test('of a tag and a digest, the digest counts', async (t) => {
  const first = await registry.push(await smallImage(t, 'first'), 'moved:1')
  await registry.push(await smallImage(t, 'second'), 'moved:1')
  t.match(await image('add', 'tried', `${first.source}@${first.digest}`), { code: 0 })
  t.strictSame(storedOn(node), [first.digest])
})

await test('an image that cannot be unpacked is not fetched again', async (t) => {
  const from = await smallImage(t, 'x')
  const layer = join(folder, 'no-archive')
  writeFileSync(layer, randomBytes(4096))
  await execa('umoci', ['raw', 'add-layer', '--image', from.replace('oci:', ''), layer])
  const { source } = await registry.push(from, 'broken:1')
  t.match(await image('add', 'tried', source), {
    code: 1,
    stderr: /umoci failed: .* tries again only after "atelier image update"/,
  })
})
