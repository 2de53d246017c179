import t from 'tap'
import { request } from 'undici'
import { sharedAtelier } from '../../fixtures/shared-atelier.ts'

const SCRIPT = {
  'sec-fetch-site': 'same-origin',
  'sec-fetch-mode': 'cors',
  'sec-fetch-dest': 'empty',
}
const TAB = { ...SCRIPT, 'sec-fetch-mode': 'navigate', 'sec-fetch-dest': 'document' }
const FRAME = { ...TAB, 'sec-fetch-dest': 'iframe' }

t.test("only Atelier's own pages have rights beyond the user's own work", async (t) => {
  const { address, cookie } = (await sharedAtelier()).user
  const send = async (path: string, given: object, method: 'GET' | 'POST' = 'GET') => {
    const answer = await request(address + path, { method, headers: { cookie, ...given } })
    return { status: answer.statusCode, headers: answer.headers, text: await answer.body.text() }
  }
  const first = await send('/tokens?a=%20', TAB)
  const withTicket = `/tokens${String(first.headers['location'])}`
  const ticket = { cookie: `${cookie}; ${String(first.headers['set-cookie']).split(';')[0]}` }
  const page = await send(withTicket, { ...TAB, ...ticket })
  const key = /name="page-key" content="([^"]+)"/.exec(page.text)?.[1] ?? ''

  await t.test('a tab gets the key after a redirect with another opener policy', async (t) => {
    t.match(first, { status: 303, headers: { 'cross-origin-opener-policy': 'unsafe-none' } })
    t.match(withTicket, /^\/tokens\?a=%20&page-ticket=[\w-]+$/)
    t.match(page.headers, {
      'cross-origin-opener-policy': 'same-origin',
      'cache-control': 'no-store',
      'set-cookie': /^atelier-ticket-.*Max-Age=0/,
    })
    t.equal((await send(withTicket, TAB)).status, 303, 'a ticket needs its cookie')
    const forged = { cookie: `${cookie}; atelier-ticket-x=1` }
    t.equal((await send('/?page-ticket=x', { ...TAB, ...forged })).status, 303)
    for (const headers of [SCRIPT, FRAME, { ...TAB, 'sec-purpose': 'prefetch' }]) {
      t.notMatch((await send(withTicket, { ...headers, ...ticket })).text, 'page-key')
    }
  })

  await t.test('other pages get an error that says why', async (t) => {
    const later = key.replace(/:\d/, ':9')
    for (const headers of [SCRIPT, FRAME, { ...SCRIPT, 'x-atelier-page': later }]) {
      for (const path of ['/users', '/sessions?user=*', '/nodes/events']) {
        t.match(
          await send(`/api/v1${path}`, headers),
          { status: 403, text: /OWN_PAGES_ONLY/ },
          path,
        )
      }
    }
    for (const path of ['/tokens', '/client/token', '/notices']) {
      for (const headers of [SCRIPT, TAB]) {
        t.match(await send(`/api/v1${path}`, headers, 'POST'), { text: /OWN_PAGES_ONLY/ }, path)
      }
    }
    t.equal((await send('/api/v1/sessions', SCRIPT)).status, 200, 'own work needs no key')
  })

  await t.test('own pages, programs and downloads keep their rights', async (t) => {
    for (const headers of [{ ...SCRIPT, 'x-atelier-page': key }, { 'sec-fetch-mode': 'cors' }]) {
      t.equal((await send('/api/v1/users', headers)).status, 200)
      t.match(await send('/api/v1/tokens', headers, 'POST'), { text: /BAD_REQUEST/ })
    }
    const download = { status: 200, headers: { 'content-disposition': 'attachment' } }
    t.match(await send('/api/v1/users', TAB), download)
  })
})
