import { generateKeyPairSync } from 'node:crypto'
import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { sharedAtelier } from '../../fixtures/shared-atelier.ts'
import { until } from '../../fixtures/until.ts'
import type { Driver } from './driver.ts'
import { Person } from './person.ts'

/** The commands of a browser that these tests use. */
export type Tab = Pick<Driver, 'navigate' | 'evaluate'>

/** A function for the page that returns the text of another window once it has loaded, or "cut off". */
const READ = `async (open) => {
  const other = open()
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, 50))
    try {
      if (other.closed) return 'cut off'
      if (other.location.href === 'about:blank' || other.document.readyState !== 'complete') continue
      return other.document.documentElement.outerHTML
    } catch {
      return 'cut off'
    }
  }
}`

/** Returns an expression that sends a request from the page, and gives the status and the text of the response. */
export function requestExpression(path: string, body?: object): string {
  const init = body && {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  }
  return `fetch('/api/v1${path}', ${JSON.stringify(init)}).then(async (answer) => answer.status + await answer.text())`
}

/** Tries each way from a page of an administrator's session to the rights of Atelier's own pages. */
export async function tryOwnPages(t: Test, tab: Tab): Promise<void> {
  const { atelier, user } = await sharedAtelier()
  const { address } = atelier
  const person = new Person(tab as Driver)
  const program = join(await dataDirectory(t), 'app.mjs')
  await copyFile(new URL('hostile-app.mjs', import.meta.url), program)
  const session = await user.start('jupyterlab')
  const run = { method: 'POST', body: `'${process.execPath}' '${program}'` }
  const output = (await user.fetch(`${session.url}api/run`, run)).body?.getReader()
  const port = Number(Buffer.from((await output?.read())?.value ?? []))
  await output?.cancel()
  const app = `${address}${session.url}p/${port}/`
  const { publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const key = publicKey.export({ type: 'spki', format: 'der' }).toString('base64url')
  const press = (selector: string, text: string) =>
    person.until(
      `[...document.querySelectorAll('${selector}')].some((each) => each.textContent.includes('${text}') && !each.click())`,
    )
  const readWindow = (path: string) => person.value<string>(`(${READ})(() => open('${path}'))`)
  const audited = async (operation: string) => {
    const { body } = await user.request<{ items: { details: Record<string, unknown> }[] }>(
      'GET',
      '/api/v1/audit',
    )
    return body.items.some(
      ({ details }) => details['operation'] === operation && details['result'] === 200,
    )
  }
  await tab.navigate(`${address}/manual/`)
  await person.value(`document.cookie = '${user.cookie}; path=/'`)

  await t.test(
    'own pages approve a login, follow the nodes and download the audit log',
    async (t) => {
      await tab.navigate(`${address}/client?name=laptop&key=${key}#end`)
      await press('button', 'Allow')
      await person.waitFor('p', 'Paste this code')
      t.equal(await person.value('location.href'), `${address}/client?name=laptop&key=${key}#end`)
      await tab.navigate(`${address}/cluster`)
      await person.waitFor('td, th', 'Ready')
      await tab.navigate(`${address}/admin/audit`)
      await press('a', 'Download as')
      await until(() => audited('exportAudit'))
    },
  )

  await t.test("a session's script does the user's own work, and nothing more", async (t) => {
    await tab.navigate(app)
    t.match(await person.value(requestExpression(`/sessions/${session.id}`)), /^200/)
    for (const request of [
      requestExpression('/tokens', { name: 'stolen', scopes: ['admin'], expiresInDays: null }),
      requestExpression('/client/token', { name: 'stolen', key }),
      requestExpression('/notices', { text: 'stolen' }),
      requestExpression('/users'),
      requestExpression('/sessions?user=*'),
    ]) {
      t.match(await person.value(request), /^403.*OWN_PAGES_ONLY/, request.slice(0, 40))
    }
    const disguised = `{ headers: { 'sec-fetch-mode': 'navigate', 'sec-fetch-dest': 'document' }, referrer: '/tokens' }`
    t.equal(
      await person.value(`fetch('/api/v1/users', ${disguised}).then(({ status }) => status)`),
      403,
    )
  })

  await t.test('it gets no key by fetch, from the cache, or from a frame', async (t) => {
    for (const cache of ['default', 'force-cache']) {
      for (const path of ['/cluster', '/api/v1/audit/export?format=csv']) {
        const read = `fetch('${path}', { cache: '${cache}' }).then((answer) => answer.text())`
        t.notMatch(await person.value(read), /page-key|token\.created/, `${path} ${cache}`)
      }
    }
    for (const path of ['/tokens', '/api/v1/users']) {
      const frame = `document.body.appendChild(Object.assign(document.createElement('iframe'), { src: '${path}' }))`
      t.equal(await person.value(`(${READ})(() => ${frame}.contentWindow)`), 'cut off', path)
    }
  })

  await t.test('it cannot read a window, also with the opener policy as a header', async (t) => {
    for (const page of ['', 'by-header']) {
      await tab.navigate(app + page)
      t.match(await readWindow(app), 'a session', 'it can read its own windows')
      for (const path of ['/tokens', '/manual/']) t.equal(await readWindow(path), 'cut off', path)
    }
  })

  await t.test('its service worker neither controls nor reads own pages', async (t) => {
    const register = (scope: string) =>
      person.value(
        `navigator.serviceWorker.register('${app}worker.js', { scope: '${scope}' }).then(() => true, () => false)`,
      )
    t.equal(await register('/'), false)
    t.equal(await register(app), true)
    await person.until(
      'navigator.serviceWorker.ready.then(({ active }) => active.state === "activated")',
    )
    for (const path of ['/tokens', '/api/v1/users']) {
      await tab.navigate(`${app}forward${path}`)
      t.equal(await person.value('document.body.innerText'), 'forwarded false', path)
    }
  })

  await t.test('the opener policy of a service worker opens no window either', async (t) => {
    await tab.navigate(`${app}by-worker`)
    t.match(await readWindow('/manual/'), 'Atelier', 'the policy alone does not protect a page')
    for (const path of ['/tokens', '/tokens?page-ticket=guessed']) {
      t.equal(await readWindow(path), 'cut off', path)
    }
    t.notMatch(await readWindow('/sign-in'), 'page-key')

    await person.value(`void (window.other = open('/api/v1/audit?limit=1'))`)
    await readWindow('/manual/')
    const shown = `(() => { try { return other.document.documentElement.outerHTML } catch { return '' } })()`
    t.notMatch(await person.value(shown), 'items', 'a response of the API becomes a download')
  })

  const { body } = await user.request<{ items: { name: string }[] }>('GET', '/api/v1/tokens')
  t.strictSame(
    body.items.map(({ name }) => name),
    ['atelier login on laptop'],
  )
}
