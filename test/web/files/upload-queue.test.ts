import t from 'tap'
import { ApiError } from '../../../src/web/api/api.ts'
import type { SentPart } from '../../../src/web/files/upload/send-part.ts'
import { uploadId, UploadQueue } from '../../../src/web/files/upload/upload-queue.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

const MIB = 1024 * 1024

/** A stand-in for the server, which stores what arrives and fails as often as a test wants. */
function standIn(failures: (Error | null)[] = []) {
  const stored: Buffer[] = []
  const asked: string[] = []
  const replaces: (string | null)[] = []
  let pauses = 0
  const length = () => stored.reduce((total, each) => total + each.length, 0)
  const queue = new UploadQueue({
    api: {
      async request<T>(method: string, path: string) {
        asked.push(`${method} ${path.split('?')[0]?.split('/')[2]}`)
        return { offset: length() } as T
      },
    },
    async send<T>({ address, body }: SentPart) {
      const query = new URLSearchParams(address.split('?')[1])
      replaces.push(query.get('replace'))
      const failure = failures.shift()
      if (failure != null) throw failure
      t.equal(Number(query.get('offset')), length())
      stored.push(Buffer.from(await body.arrayBuffer()))
      const isWhole = length() === Number(query.get('size'))
      return { offset: length(), path: isWhole ? '/home/ada/x' : null } as T
    },
    pause: async () => void (pauses += 1),
  })
  return { queue, asked, replaces, length, pauses: () => pauses }
}

const large = { file: new File([new Uint8Array(70 * MIB)], 'large'), name: 'large' }
const lost = new ApiError('NETWORK', 0, 'lost')

t.test('a large file continues where the server has it, however often it fails', async (t) => {
  const { queue, length, asked, pauses } = standIn([
    null,
    lost,
    lost,
    null,
    new ApiError('X', 503, ''),
  ])
  queue.add('/home/ada', [large])
  await until(() => queue.uploads()[0]?.state === 'done')
  t.equal(length(), 70 * MIB)
  t.equal(pauses(), 3)
  t.strictSame(
    asked,
    Array.from({ length: 4 }, () => 'GET uploads'),
  )
})

t.test('a file that exists waits for the user', async (t) => {
  const { queue, asked } = standIn([new ApiError('FILE_EXISTS', 409, 'exists')])
  const small = { file: new File(['x'], 'x'), name: 'x' }
  queue.add('/home/ada', [small])
  await until(() => queue.uploads()[0]?.state === 'exists')
  queue.retry(new Set([1]), { replace: true })
  await until(() => queue.uploads()[0]?.state === 'done')
  queue.remove(new Set([1]))
  t.strictSame([queue.uploads(), asked], [[], []], 'a small file needs one request')
})

t.test('a file that the bin cannot take waits for the user again', async (t) => {
  const { queue, replaces } = standIn([new ApiError('BIN_MISSING', 409, 'no bin')])
  queue.add('/data', [{ file: new File(['x'], 'x'), name: 'x' }])
  await until(() => queue.uploads()[0]?.state === 'binless')
  queue.retry(new Set([1]), { replace: true })
  await until(() => queue.uploads()[0]?.state === 'done')
  t.strictSame(replaces, ['false', 'true'], 'it is overwritten on request')
})

t.test('a full disk ends the upload with the reason', async (t) => {
  const { queue, asked } = standIn([new ApiError('DISK_FULL', 507, 'The disk is full.')])
  queue.add('/home/ada', [{ file: new File(['x'], 'x'), name: 'x' }])
  await until(() => queue.uploads()[0]?.state === 'failed')
  t.match(queue.uploads(), strictly([{ problem: 'The disk is full.' }]))
  queue.remove(new Set([1]))
  t.strictSame(asked, ['DELETE uploads'], 'a cancelled upload leaves nothing on the server')
})

t.test('a file that changes on its computer during the upload is not sent again', async (t) => {
  const { queue, pauses } = standIn([lost])
  const file = new File(['x'], 'x')
  // Browsers refuse to read such a file.
  const slice = () => ({ arrayBuffer: () => Promise.reject(new Error('NotReadableError')) })
  Object.assign(file, { slice })
  queue.add('/home/ada', [{ file, name: 'x' }])
  await until(() => queue.uploads()[0]?.state === 'failed')
  t.match(queue.uploads(), strictly([{ problem: /changed or removed on your computer/ }]))
  t.equal(pauses(), 0)
})

/** A stand-in for the server that lists the names in each request. The file `taken` exists. */
function sharedStandIn(failure?: Error) {
  const requests: string[][] = []
  const queue = new UploadQueue({
    api: { request: async <T>() => ({ offset: 0 }) as T },
    async send<T>({ method, address, body }: SentPart) {
      if (method === 'PUT') {
        requests.push([new URLSearchParams(address.split('?')[1]).get('name') ?? ''])
        return { offset: body.size, path: '/home/ada/x' } as T
      }
      const { files } = JSON.parse((await body.text()).split('\n')[0] ?? '')
      const names: string[] = files.map(({ name }: { name: string }) => name)
      requests.push(names)
      if (failure !== undefined) throw failure
      return {
        items: names.map((name) => ({ code: name === 'taken' ? 'FILE_EXISTS' : null })),
      } as T
    },
    pause: async () => undefined,
  })
  const add = (names: readonly string[]) =>
    queue.add(
      '/home/ada',
      names.map((name) => ({ file: new File(['x'], 'x'), name })),
    )
  const states = () => queue.uploads().map(({ state }) => state)
  return { requests, add, states }
}

t.test('20,000 small files need few requests, and do not keep the browser busy', async (t) => {
  const { requests, add, states } = sharedStandIn()
  add(Array.from({ length: 20_000 }, (_, n) => String(n)))
  // A queue that searches all files after each change would need minutes.
  await until(() => states().every((state) => state === 'done'))
  t.equal(new Set(requests.flat()).size, 20_000)
  t.equal(requests.length, 80)
})

t.test('each file of a shared request has its own result', async (t) => {
  const { add, states } = sharedStandIn()
  add(['a', 'taken', 'b'])
  await until(() => !states().includes('running'))
  t.strictSame(states(), ['done', 'exists', 'done'])
})

for (const [status, attempts] of [
  [413, 1],
  [503, 5],
] as const)
  t.test(`files go alone if their shared request keeps getting ${status}`, async (t) => {
    const { requests, add, states } = sharedStandIn(new ApiError('X', status, ''))
    add(['a', 'b'])
    await until(() => states().every((state) => state === 'done'))
    t.strictSame(requests, [...Array.from({ length: attempts }, () => ['a', 'b']), ['a'], ['b']])
  })

t.test('the same file gets the same id', async (t) => {
  t.equal(uploadId('a'), uploadId('a'))
  t.not(uploadId('a'), uploadId('b'))
  t.match(uploadId(''), /^[0-9a-f]{16}$/)
})
