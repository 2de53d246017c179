import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { ImageCache } from '../../../src/launcher/service/images/image-cache.ts'
import { imageFolder, imageSource } from '../../../src/launcher/service/images/image-protocol.ts'
import {
  ImageTools,
  pinnedSource,
  toolMessage,
  UnfitImage,
  withoutIgnoredTag,
} from '../../../src/launcher/service/images/image-tools.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'

const DIGEST = `sha256:${'a'.repeat(64)}`
const IMAGE = { digest: DIGEST, source: 'docker://registry.example/tools:1', requestedAt: '1' }

/** Returns a cache whose stand-in for the tools writes a file, and then fails with `site.problem` if that is set. */
async function startCache(t: Test) {
  const directory = await dataDirectory(t)
  const site = { now: 0, attempts: 0, problem: '', kind: Error as new (text: string) => Error }
  const tools = {
    problem: () => undefined,
    digestOf: async () => DIGEST,
    async fetch(_: unknown, { folder }: { folder: string }) {
      site.attempts++
      writeFileSync(join(folder, 'part'), '')
      if (site.problem !== '') throw new site.kind(site.problem)
    },
  }
  const cache = new ImageCache({ directory, tools, log: silent, now: () => site.now })
  const settled = (image = IMAGE) =>
    until(async () => {
      const [status] = (await cache.apply({ wanted: [image], kept: [] })).statuses
      return status?.state !== 'fetching' && status
    })
  return { directory, site, cache, settled }
}

t.test('a fetched image is in a folder that only its owner can enter', async (t) => {
  const { directory, settled } = await startCache(t)
  t.strictSame(await settled(), { state: 'ready', problem: null })
  t.equal(statSync(imageFolder(directory, DIGEST)).mode & 0o777, 0o700)
})

t.test(
  'a failed download leaves nothing, and is repeated after a growing wait or a new request',
  async (t) => {
    const { directory, site, settled } = await startCache(t)
    site.problem = 'write: no space left on device'
    t.match(await settled(), { state: 'failed', problem: `The disk is full at ${directory}.` })
    t.strictSame(readdirSync(directory), [])
    const attemptsAt = async (now: number) => ((site.now = now), await settled(), site.attempts)
    t.strictSame(
      [await attemptsAt(14_000), await attemptsAt(15_000), await attemptsAt(44_000)],
      [1, 2, 2],
    )
    site.problem = ''
    t.equal((await settled({ ...IMAGE, requestedAt: '2' })).state, 'ready')
  },
)

t.test('an image that is unfit is fetched again only on a new request', async (t) => {
  const { site, settled } = await startCache(t)
  Object.assign(site, { problem: 'The image is for another processor.', kind: UnfitImage })
  t.match(await settled(), { state: 'failed', problem: /processor\. .* "atelier image update"/ })
  site.now = 30 * 86_400_000
  await settled()
  t.equal(site.attempts, 1)
  site.problem = ''
  t.equal((await settled({ ...IMAGE, requestedAt: '2' })).state, 'ready')
})

t.test('the cache removes only its own folders, and no image that is kept or in use', async (t) => {
  const { directory, cache, settled } = await startCache(t)
  await settled()
  const name = DIGEST.replace(':', '-')
  const leftAfter = async (kept: string[]) => {
    // The removal of this folder shows that the cache has passed the image, whose name sorts before it.
    const last = `sha256-${'f'.repeat(64)}`
    mkdirSync(join(directory, last))
    await until(async () => {
      await cache.apply({ wanted: [], kept })
      return readdirSync(directory).every(
        (entry) => !entry.includes(last) && !entry.startsWith('.'),
      )
    })
    return readdirSync(directory)
  }
  for (const folder of ['.unfinished-x', 'other']) mkdirSync(join(directory, folder))
  t.strictSame(await leftAfter([DIGEST]), ['other', name])
  const job = spawn('flock', ['--shared', join(directory, name), 'sh', '-c', 'echo locked; cat'])
  await once(job.stdout, 'data')
  t.strictSame(await leftAfter([]), ['other', name])
  job.stdin.end()
  await once(job, 'close')
  t.strictSame(await leftAfter([]), ['other'])
})

t.test('a server without the tools says what to install', async (t) => {
  const directory = await dataDirectory(t)
  writeFileSync(join(directory, 'umoci'), '')
  const tools = new ImageTools({ environment: { PATH: directory }, authFile: () => undefined })
  const cache = new ImageCache({ directory, tools, log: silent })
  const message = /^The server lacks skopeo, crun\. .* install skopeo crun$/
  await t.rejects(cache.resolve(IMAGE.source), { code: 'IMAGE_UNUSABLE', message })
  t.match((await cache.apply({ wanted: [IMAGE], kept: [] })).statuses[0], {
    state: 'failed',
    problem: message,
  })
})

t.test('a source is a registry or an archive, and has no password', async (t) => {
  const isValid = (source: string) => imageSource.safeParse(source).success
  for (const source of [
    'docker://ubuntu',
    `docker://host:5000/a/b:1@${DIGEST}`,
    'oci-archive:/my images/a.tar',
  ])
    t.ok(isValid(source), source)
  for (const source of [
    'docker://ada:secret@host/a',
    'docker-daemon:a:1',
    'oci-archive:a.tar',
    '--help',
    'rocker/r-ver',
  ])
    t.notOk(isValid(source), source)
})

t.test('nodes ask a registry for the digest instead of the tag', async (t) => {
  for (const rest of ['', ':4.6', `:4.6@sha256:${'b'.repeat(64)}`])
    t.equal(pinnedSource(`docker://host:5000/r${rest}`, DIGEST), `docker://host:5000/r@${DIGEST}`)
  t.equal(pinnedSource('oci-archive:/a.tar', DIGEST), undefined)
})

t.test('a source with a digest loses its tag, which skopeo would refuse', async (t) => {
  t.equal(withoutIgnoredTag(`docker://host:5000/r:4.6@${DIGEST}`), `docker://host:5000/r@${DIGEST}`)
  for (const source of [
    `docker://host:5000/r@${DIGEST}`,
    IMAGE.source,
    `oci-archive:/a:1@${DIGEST}`,
  ])
    t.equal(withoutIgnoredTag(source), source)
})

t.test('the message of a tool has its cause, and no signature of an address', async (t) => {
  const line = String.raw`time="2027" level=fatal msg="Get \"https://store.example/blob?Signature=secret\": EOF"`
  t.equal(
    toolMessage('skopeo', `a warning\n${line}\n`),
    'skopeo failed: Get "https://store.example/blob": EOF.',
  )
})

t.test('the message of a tool that has crashed is no line of its stack', async (t) => {
  const stack = 'panic: send on closed channel\n\ngoroutine 1 [running]:\n\tmain.go:172 +0x32\n'
  t.equal(toolMessage('umoci', stack), 'umoci failed: panic: send on closed channel.')
})
