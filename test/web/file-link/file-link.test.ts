import t from 'tap'
import { findPage, listTargets, parseFileLink } from '../../../src/web/file-link/file-link.ts'

const HOME = '/home/ben'

t.test('a link names a path below the home, or below its root', async (t) => {
  const cases = [
    ['/user-redirect/lab/tree/a/b.ipynb', null, 'a/b.ipynb'],
    ['/hub/user-redirect/doc/tree/a/', null, 'a'],
    ['/user-redirect/lab/workspaces/auto-x/tree/a', null, 'a'],
    ['/user-redirect/tree/lab/tree/a', null, 'lab/tree/a'],
    ['/user-redirect/notebooks/%C3%A4%20%231%3F%2520', null, 'ä #1?%20'],
    ['/user-redirect/lab/tree//other.example/a', null, 'other.example/a'],
    ['/user-redirect/lab/tree/in/a/-/tree/b', null, 'in/a/-/tree/b'],
    ['/user-redirect/in/data/lab/tree/R%26D/-/lab/tree/-/a', '/data/lab/tree/R&D', '-/a'],
    ['/user-redirect/in/data/%2D/-/lab/tree/a', '/data/-', 'a'],
    ['/hub/user-redirect/in/-/lab/tree/data/a', '/', 'data/a'],
  ] as const
  for (const [address, root, path] of cases)
    t.strictSame(parseFileLink(address), { root, path }, address)
})

t.test('a link without a file, or one that leaves its root, is invalid', async (t) => {
  const pages = [
    'api/shutdown',
    'lab/tree/',
    'lab/tree/..',
    'lab/tree/a/%2e%2E/b',
    'lab/tree/..%2F..%2Fapi',
    'lab/tree/a%00',
    'lab/tree/100%',
    'in/data/lab/tree/a',
    'in/data%2F../-/lab/tree/a',
  ]
  for (const page of pages) t.equal(parseFileLink(`/user-redirect/${page}`), undefined, page)
})

t.test("a team's file has two paths, and other files have one", async (t) => {
  const list = (root: string | null, path: string) =>
    listTargets({ root, path }, HOME, [{ name: 'lab', path: '/teams/lab' }])
  const inHome = { path: '/home/ben/teams/lab/a', folder: null }
  const inTeam = { path: '/teams/lab/a', folder: '/teams/lab' }
  t.strictSame(list(null, 'teams/lab/a'), [inHome, inTeam])
  t.strictSame(list('/teams/lab', 'a'), [inTeam, inHome])
  t.strictSame(list(null, 'teams/lab2'), [{ path: '/home/ben/teams/lab2', folder: null }])
  t.strictSame(list('/', 'data/a'), [{ path: '/data/a', folder: '/' }])
})

t.test('a name cannot change the page of the session', async (t) => {
  const session = { id: 's', folder: `${HOME}/study` }
  t.equal(
    findPage(`${HOME}/..\\%2e%2e?#`, HOME, session),
    'lab/workspaces/s/tree/..%5C%252e%252e%3F%23',
  )
  t.equal(findPage('/data/a', HOME, session), undefined)
})
