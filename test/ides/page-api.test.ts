import { readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import t from 'tap'

const SOURCE = readFileSync(new URL('../../src/ides/page-api.js', import.meta.url), 'utf8')
const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString()

/** Returns the texts of the notices that an IDE shows if the API gives these answers. */
async function noticesWith(answers: Record<string, object>): Promise<string> {
  const notices: { text: string }[] = await runInNewContext(`${SOURCE}\nopenNotices()`, {
    location: { origin: 'https://bench' },
    localStorage: { getItem: () => null },
    fetch: async (url: string) =>
      Response.json(answers[url.replace('https://bench/api/v1', '')] ?? { items: [] }),
  })
  return notices.map(({ text }) => text).join('\n')
}

t.test('an IDE warns a user whom the provider could not confirm', async (t) => {
  const me = { accessEndsAt: inHours(70) }
  t.equal(await noticesWith({ '/me': me }), '')
  t.match(await noticesWith({ '/me': { ...me, mustSignInAgain: true } }), 'https://bench/sign-in')
})

t.test('an IDE warns of credentials that have lapsed, or end within a day', async (t) => {
  const items = [
    { name: 'lake', state: 'ready', endsAt: null },
    { name: 'far', state: 'ready', endsAt: inHours(30) },
    { name: 'lab', state: 'ready', endsAt: inHours(2) },
    { name: 'forge', state: 'lapsed', endsAt: inHours(-1) },
  ]
  t.match(
    await noticesWith({ '/me': { hasCredentials: true }, '/credentials': { items } }),
    /^Your credential lab ends at .*\nYour credential forge has lapsed\. .*$/,
  )
})

t.test('an IDE warns before the disk is full', async (t) => {
  const warning = { step: 90, text: 'You use 91 %.' }
  t.match(
    await noticesWith({ '/files/disk?background=true': { warning } }),
    /^You use 91 %\. .*\/files/,
  )
})

t.test('an IDE warns for a team folder although the home has room', async (t) => {
  const disk = { warning: null, teamWarnings: [{ step: 1, text: 'Full.', teams: ['lab'] }] }
  t.equal(await noticesWith({ '/files/disk?background=true': disk }), 'Full.')
})

const GIB = 2 ** 30
const FULL = { state: 'Active', startedAt: 'a', limits: { memoryBytes: GIB }, cluster: null }

t.test('an IDE names the memory that was full once for each kill, and guesses none', async (t) => {
  const marks = new Map<string, string>()
  const localStorage = { getItem: marks.get.bind(marks), setItem: marks.set.bind(marks) }
  const untoldKill = runInNewContext(`${SOURCE}\nuntoldKill`, { SESSION: 's', localStorage })
  const after = (count: number, cause: string) =>
    untoldKill({ ...FULL, outOfMemory: { count, cause } })
  t.equal(untoldKill(FULL), undefined)
  t.match(after(1, 'limit'), 'its limit of 1 GiB')
  t.equal(after(1, 'limit'), undefined)
  t.match(after(2, 'server'), /^The server ran out of memory/)
})

t.test('an IDE offers the next larger profile that changes nothing else', async (t) => {
  const profile = (name: string, gib: number, more = {}) => ({
    name,
    memoryBytes: gib * GIB,
    cluster: null,
    options: null,
    ...more,
  })
  const items = [
    profile('same', 1),
    profile('huge', 8),
    profile('large', 4),
    profile('elsewhere', 2, { cluster: 'Slurm' }),
    profile('gpu', 2, { options: { gpus: 1 } }),
    profile('image', 2, { options: { image: 'other' } }),
  ]
  const fetch = async () => Response.json({ items })
  const largerProfile = runInNewContext(`${SOURCE}\nlargerProfile`, { location: {}, fetch })
  t.equal((await largerProfile({ ...FULL, outOfMemory: { cause: 'limit' } })).name, 'large')
  t.equal(await largerProfile({ ...FULL, outOfMemory: { cause: 'server' } }), undefined)
})

t.test(
  'keeping a session for 8 hours never shortens a later time, and says until when',
  async (t) => {
    const keepWith = async (keepUntil: string | null) => {
      const changes: string[] = []
      const message: string = await runInNewContext(`${SOURCE}\nkeep()`, {
        SESSION: 's',
        location: { origin: '' },
        async fetch(url: string, { method }: RequestInit) {
          if (method === 'GET') return Response.json({ keepUntil, keepUntilAtMost: inHours(200) })
          changes.push(url)
          return Response.json({ keepUntil: '2099-06-15T12:00:00Z' })
        },
      })
      return { changes, message }
    }
    const later = await keepWith('2098-06-15T12:00:00Z')
    t.strictSame(later.changes, [])
    t.match(later.message, /keeps this session until .*2098/)
    const first = await keepWith(null)
    t.strictSame(first.changes, ['/api/v1/sessions/s/keep?onlyLonger=true'])
    t.match(first.message, /2099/)
  },
)

t.test('an IDE shows each version of a notice once, and removes it with the server', async (t) => {
  const followNotices = runInNewContext(`${SOURCE}\nfollowNotices`)
  const changes: string[] = []
  const changesFor = (...notices: { id: string; version: number }[]) => {
    changes.length = 0
    followNotices(notices, ({ id, version }: (typeof notices)[number]) => {
      changes.push(`show ${id}${version}`)
      return () => changes.push(`remove ${id}${version}`)
    })
    return changes.join()
  }
  t.equal(changesFor({ id: 'a', version: 1 }), 'show a1')
  t.equal(changesFor({ id: 'a', version: 1 }, { id: 'b', version: 1 }), 'show b1')
  t.equal(changesFor({ id: 'b', version: 2 }), 'remove a1,remove b1,show b2')
})
