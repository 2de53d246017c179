import t from 'tap'
import { judgePage, type PageResponse } from '../../src/cli/app-check/judge-page.ts'

async function judge(pages: Record<string, Partial<PageResponse>>, webSocket?: string) {
  const get = async (path: string) => {
    if (!path.startsWith('/s/i/')) throw new Error(`${path} is outside of the session.`)
    return { status: path in pages ? 200 : 404, location: null, text: '', ...pages[path] }
  }
  const openWebSocket = async (path: string) => (await get(path)).status
  const visitor = { origin: 'https://bench.example', get, openWebSocket }
  return (await judgePage('/s/i/', visitor, webSocket)).problems[0]
}
const loading = (source: string) => ({ text: `<script defer src="${source}"></script>` })

t.test('a page whose script loads is fine, also after a redirect', async (t) => {
  t.equal(
    await judge({
      '/s/i/': { location: 'lab/' },
      '/s/i/lab/': loading('a.js'),
      '/s/i/lab/a.js': {},
    }),
    undefined,
  )
  t.equal(await judge({ '/s/i/': loading('https://example.org/a.js') }), undefined)
})

t.test('the check names the setting that is probably wrong', async (t) => {
  for (const [page, setting] of [
    [{ status: 404 }, /keep_path/],
    [{ status: 401 }, /secret_header/],
    [{ status: 403 }, /ATELIER_ORIGIN/],
    [{ location: '/s/i/' }, /without end\. keep_path/],
    [{ location: '/lab' }, /out of the session.*keep_path/],
    [{ location: 'auth/login' }, /sign-in\. secret_header/],
    [loading('/static/a.js'), /cannot load \/static\/a\.js\. keep_path/],
    [loading('gone.js'), /cannot load \/s\/i\/gone\.js/],
    [{ text: '<script src=ok></script><link href=/a.css rel=stylesheet>' }, /cannot load \/a\.css/],
    [loading('http://127.0.0.1:7/a.js'), /cannot load http.*public address/],
    [{ text: '<a href="/ok">' }, /link to \/ok leads out/],
    [{ text: '<a href="gone">' }, /link to .*gone has the status 404/],
    [
      { text: '<script>c = {"root":"https://bench.example"}</script>' },
      /requests out of the session/,
    ],
    [{ text: '<title>Streamlit</title>' }, /WebSocket .*_stcore\/stream has the status 404/],
  ] as const) {
    t.match(await judge({ '/s/i/': page, '/s/i/ok': {} }), setting)
  }
})

t.test('the check reads a page as browsers do, and allows links to other places', async (t) => {
  const text = `<base href="https://bench.example/s/i/x/"><!-- <script src="gone"></script> -->
    <a href="a?b&amp;c#d"></a><a href="/"></a><a href="/jobs"></a><a href="mailto:a@b"></a><a href="//example.org/a"></a>`
  t.equal(await judge({ '/s/i/': { text }, '/s/i/x/a?b&c': {} }), undefined)
})

t.test('the check opens a named WebSocket', async (t) => {
  t.equal(await judge({ '/s/i/': {}, '/s/i/live': { status: 101 } }, '/live'), undefined)
  t.match(await judge({ '/s/i/': {}, '/s/i/live': { status: 403 } }, 'live'), /ATELIER_ORIGIN/)
})
