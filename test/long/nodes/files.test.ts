import { chmod, mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { fillDisk, mountSmallDisk } from '../../api/files/fixtures.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { needs } from '../../fixtures/needs.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'

const MIB = 1024 * 1024

t.test('an upload that began at one node continues at another', async (t) => {
  const { nodes, user } = await sharedCluster()
  const [one, two, three] = nodes.map(({ address }) => user.at(address)) as [
    ApiUser,
    ApiUser,
    ApiUser,
  ]
  const folder = await newFolder(t, user)
  const data = Buffer.alloc(12 * MIB, 'measured, ')
  const path = join(folder, 'large.csv')
  t.match(await upload(one, { path, data, to: 9 * MIB }), {
    status: 200,
    body: { offset: 9 * MIB, path: null },
  })
  const state = await two.request<{ offset: number }>('GET', addressOf(path))
  t.equal(state.body.offset, 8 * MIB, 'the other node knows what has certainly reached the disk')
  t.match(await upload(two, { path, data, from: state.body.offset }), { body: { path } })
  const read = await three.fetch(`/api/v1/files/content?path=${encodeURIComponent(path)}`)
  t.ok(Buffer.from(await read.arrayBuffer()).equals(data))
  t.strictSame(await readdir(folder), ['large.csv'])
})

t.test(
  'every node refuses an upload to a full disk, which leaves nothing',
  needs('mounts'),
  async (t) => {
    const { nodes, user } = await sharedCluster()
    const small = join(await newFolder(t, user), 'small')
    mountSmallDisk(t, small)
    fillDisk(join(small, 'other'))
    for (const { address } of nodes) {
      const there = user.at(address)
      const [few, many] = [Buffer.from('text'), Buffer.alloc(5 * MIB)]
      t.match(await upload(there, { path: join(small, 'few'), data: few }), {
        status: 507,
        body: { error: { code: 'DISK_FULL', message: /^The disk of .*\/few is full\./ } },
      })
      t.match(await upload(there, { path: join(small, 'many'), data: many }), {
        status: 507,
        body: { error: { code: 'DISK_FULL', message: /\/many does not fit on its disk\./ } },
      })
    }
    t.strictSame(await readdir(small), ['other'])
    await rm(join(small, 'other'))
    await upload(user, { path: join(small, 'few'), data: Buffer.from('text') })
    t.equal(await readFile(join(small, 'few'), 'utf8'), 'text')
  },
)

/** Creates a folder in the home directory of the account that runs the jobs. */
async function newFolder(t: Test, user: ApiUser): Promise<string> {
  const home = (await user.request<{ path: string }>('GET', '/api/v1/files?limit=1')).body.path
  const folder = await mkdtemp(join(home, 'cluster-files-'))
  await chmod(folder, 0o777)
  t.teardown(() => rm(folder, { recursive: true, force: true }))
  return folder
}

function addressOf(path: string): string {
  const [, folder = '', name = ''] = /^(.*)\/(.*)$/.exec(path) ?? []
  return `/api/v1/files/uploads/abcdefgh?${new URLSearchParams({ folder, name }).toString()}`
}

/** Uploads the part of a file from one offset to another. */
async function upload(
  user: ApiUser,
  part: {
    readonly path: string
    readonly data: Buffer
    readonly from?: number
    readonly to?: number
  },
): Promise<{ readonly status: number; readonly body: unknown }> {
  const { path, data, from = 0, to = data.length } = part
  const answer = await user.fetch(`${addressOf(path)}&size=${data.length}&offset=${from}`, {
    method: 'PUT',
    headers: { 'content-type': 'application/octet-stream' },
    body: new Uint8Array(data.subarray(from, to)),
  })
  return { status: answer.status, body: await answer.json() }
}
