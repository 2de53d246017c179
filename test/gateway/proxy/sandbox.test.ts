import { randomBytes } from 'node:crypto'
import t, { type Test } from 'tap'
import { ClusterKey } from '../../../src/auth/cluster-key.ts'
import { SessionAccess } from '../../../src/auth/session-access.ts'
import { ViewPasses } from '../../../src/auth/view-passes.ts'
import { isOwnPage } from '../../../src/gateway/proxy/sandbox.ts'
import { JUPYTER_PAGES } from '../../../src/ides/jupyter/jupyter.ts'
import { RSTUDIO_PAGES } from '../../../src/ides/rstudio/rstudio.ts'
import { VSCODE_PAGES } from '../../../src/ides/vscode/vscode.ts'
import { ask, echo, session, stage } from './stage.ts'

const TAB = { cookie: 'user=ada', 'sec-fetch-mode': 'navigate', 'sec-fetch-dest': 'document' }
const FROM_SANDBOX = { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' }

/** Starts a proxy with two sessions of ada, and opens a report in the first one. */
async function scene(t: Test) {
  const ide = await echo(t)
  const signIn = { id: '1', user: 'ada', at: 0, renewedAt: 0, end: 0 }
  const state = { isSignedIn: true }
  const visitorWith = async () =>
    state.isSignedIn ? { user: 'ada', role: 'user' as const, signIn } : undefined
  const sessions = ['a', 'b'].map((id) => session(id, ide.path))
  const unused = () => {
    throw new Error('unused')
  }
  const access = new SessionAccess({
    signIns: {
      visitor: async ({ headers }) => (headers.cookie === TAB.cookie ? visitorWith() : undefined),
      visitorWith,
      follow: () => () => {},
      used: () => {},
      renewal: async () => undefined,
      renewed: unused,
      roleOf: unused,
    },
    isSecure: () => false,
    sessions: { get: (id) => sessions.find((each) => each.id === id) },
    appCookie: { open: unused, seal: unused },
    audience: { isOpenTo: unused, follow: unused },
    views: {
      passes: new ViewPasses({ clusterKey: new ClusterKey(randomBytes(32)) }),
      addressOf: ({ headers }) => headers.from ?? '192.0.2.1',
    },
  })
  const { port } = await stage(t, { sessions, access, pages: RSTUDIO_PAGES })
  const get = (path: string, headers: Record<string, string>, method = 'GET') =>
    ask(port, path, { headers, method })
  const { location = '' } = (await get('/s/a/files/lab/report.html', TAB)).headers
  return { ide, state, get, page: location, plot: location.replace('report.html', 'plot.png') }
}

t.test('only the own pages of an IDE keep the origin', async (t) => {
  for (const [pages, own, others] of [
    [
      RSTUDIO_PAGES,
      '/ /?view=rmarkdown /upload /help/library/stats/html/lm.html /grid_resource/gridviewer.html',
      '/files/a.svg /file_show?path=/ /session/a.html /help/session/a.html /help/preview /content /uploads /new',
    ],
    [
      JUPYTER_PAGES,
      '/ /lab /lab/tree/a.html /notebooks/a.ipynb /tree?a /git-pull /formgrader/gradebook',
      '/files/lab/a.html /nbconvert/html/a.ipynb /nbclassic/files/a.html /voila/files/a.html /labels /new',
    ],
    [
      VSCODE_PAGES,
      '/ /?folder=/a /stable-0a1b/static/out/index.html /_static/a.html',
      '/vscode-remote-resource?path=/static/ /stable-0a1b/vscode-remote-resource /new',
    ],
  ] as const) {
    const all = `${own} ${others}`.split(' ')
    t.equal(all.filter((path) => isOwnPage(pages, path)).join(' '), own)
  }
})

t.test("a user's page has no origin, and loads its parts without a cookie", async (t) => {
  const { ide, get, page, plot } = await scene(t)
  const policyOf = async (path: string) => (await get(path, TAB)).headers['content-security-policy']
  t.equal(await policyOf('/s/a/'), undefined)
  t.match(await policyOf(page), /^sandbox allow-scripts (?!.*same-origin)/)
  const picture = await get(plot, FROM_SANDBOX)
  t.match([picture.status, picture.headers['content-type']].join(), '200,image/png')
  t.equal(picture.headers['access-control-allow-origin'], undefined)
  t.strictSame(ide.hits, [
    'GET /',
    'GET /files/lab/report.html',
    'GET /.atelier/parts/2/files/lab/plot.png',
  ])
})

t.test('a pass opens nothing else, for nobody else, and ends with its sign-in', async (t) => {
  const { ide, state, get, plot } = await scene(t)
  const statuses = [
    await get(plot.replace('plot.png', 'data.csv'), FROM_SANDBOX),
    await get(plot.replace('/lab/', '/'), FROM_SANDBOX),
    await get(plot.replace('/s/a/', '/s/b/'), FROM_SANDBOX),
    await get(plot.replace('.view/', '.view/e'), FROM_SANDBOX),
    await get(plot, { ...FROM_SANDBOX, from: '192.0.2.2' }),
    await get(plot, FROM_SANDBOX, 'PUT'),
  ].map(({ status }) => status)
  state.isSignedIn = false
  statuses.push((await get(plot, FROM_SANDBOX)).status)
  t.strictSame([statuses, ide.hits], [[404, 404, 404, 404, 404, 405, 404], []])
})

t.test('a page that its pass does not cover opens at its plain address', async (t) => {
  const { get, page } = await scene(t)
  const moved = await get(page, { ...TAB, from: '192.0.2.2' })
  t.equal(moved.headers.location, '/s/a/files/lab/report.html')
  t.equal((await get(page.replace('/lab/', '/'), TAB)).headers.location, '/s/a/files/report.html')
})

t.test('a link in a sandboxed page cannot make RStudio run code', async (t) => {
  const { get } = await scene(t)
  const link = { ...TAB, 'sec-fetch-site': 'cross-site' }
  t.equal((await get('/s/a/help/preview?file=a.Rd', link)).status, 403)
  t.equal((await get('/s/a/help/library/stats/Example/lm', link)).status, 403)
  for (const path of ['/s/a/', '/s/a/help/library/grid/doc/frame.pdf'])
    t.equal((await get(path, link)).status, 200, path)
})

t.test('an open page learns that its sign-in has ended, whichever session it names', async (t) => {
  const { get } = await scene(t)
  for (const id of ['a', 'missing']) {
    const { status, body } = await get(`/s/${id}/api/contents`, { 'sec-fetch-site': 'same-origin' })
    t.match(`${status} ${body.toString()}`, /^424 .*NOT_SIGNED_IN.*Sign in again/)
  }
  t.equal((await get('/s/a/api/contents', {})).status, 404, 'a program does not')
})
