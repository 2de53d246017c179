import t from 'tap'
import { judgePage, type PageAnswer } from '../../src/cli/app-check/judge-page.ts'

const judge = (pages: Record<string, Partial<PageAnswer>>) =>
  judgePage('/s/i/', async (path) => ({
    status: path in pages ? 200 : 404,
    location: null,
    text: '',
    ...pages[path],
  }))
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
  ] as const) {
    t.match(await judge({ '/s/i/': page, '/static/a.js': {} }), setting)
  }
})
