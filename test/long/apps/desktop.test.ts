import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { chmodSync, existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { stringify } from 'smol-toml'
import t from 'tap'
import { dataDirectory, jobProcesses } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { axeViolations } from '../../fixtures/clients/axe.ts'
import { startConfigurable } from '../../fixtures/configurable-atelier.ts'
import { appsOfManual } from '../../fixtures/sessions/apps.ts'
import { listenersOf } from '../../fixtures/sessions/listeners.ts'
import { until } from '../../fixtures/until.ts'
import { ownSettings, typeLetters, untilDrawn, untilEditorHas } from './desktop-page.ts'

const NOBODY = 65_534
const RUSSIAN = 'йцукенгшщзхъфывапролджэячсмитьбюё'
const LETTERS = `${RUSSIAN}${RUSSIAN.toUpperCase()}αβγδεζηθικλμνξοπρστυφχψωäöüßéèçñąęłżčřšžğş€Az@`

function commandOf(pid: number): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/comm`, 'utf8').trim()
  } catch {
    return undefined
  }
}

t.test('desktops', async (t) => {
  const { atelier, user, configure } = await startConfigurable([])
  const { editor, desktop } = await appsOfManual()
  const variables = await ownSettings(t)
  const file = join(await dataDirectory(t), 'text')
  chmodSync(dirname(file), 0o777)
  const isSaved = (text: string) =>
    until(() => existsSync(file) && readFileSync(file, 'utf8').trimEnd() === text, 5000).catch(
      () => false,
    )
  await configure(
    stringify({
      apps: {
        editor: { ...editor, command: `${String(editor?.['command'])} ${file}`, variables },
        desktop: { ...desktop, variables },
      },
    }),
  )
  const { page, context, screenshot, signIn } = await openBrowser(t)
  await signIn(user)
  await context.grantPermissions(['clipboard-read', 'clipboard-write'])
  const session = await user.start('editor')
  await page.goto(atelier.address + session.url)
  await untilDrawn(page)
  const processOf = async (name: string) =>
    (await jobProcesses(atelier.directory)).find((pid) => commandOf(pid) === name)

  await t.test('one program fills the window, and follows its size', async (t) => {
    await page.setViewportSize({ width: 1500, height: 900 })
    await untilDrawn(page)
    await page.mouse.click(1400, 700)
    await untilEditorHas(page, 'first', () => page.keyboard.type('first'))
    t.strictSame(await axeViolations(page), [])
  })

  await t.test('the keyboard writes several alphabets', async () => {
    await untilEditorHas(page, LETTERS, () => typeLetters(page, LETTERS))
    await screenshot(page, 'desktop-letters')
  })

  await t.test('a long text is pasted, and the page says if one is too long', async () => {
    const copy = (text: string) =>
      page.evaluate(
        `navigator.clipboard.writeText(${JSON.stringify(text)}).then(() => dispatchEvent(new Event("focus")))`,
      )
    const warning = page.getByText('too large for the desktop')
    await copy('x'.repeat(8 * 2 ** 20))
    await warning.waitFor()
    await screenshot(page, 'desktop-clipboard')
    // Compressed, the first text ends just after noVNC's buffer of 100 KiB.
    for (const length of [3020, 7000]) {
      const lines = Array.from({ length }, (_, at) =>
        createHash('sha256').update(`${at}`).digest('base64'),
      )
      const text = lines.join('\n')
      await copy(text)
      await until(async () => (await page.locator('textarea').inputValue()) === text)
      await until(async () => {
        for (const keys of ['Control+a', 'Control+v']) await page.keyboard.press(keys)
        await delay(2000)
        await page.keyboard.press('Control+s')
        return isSaved(text)
      })
    }
    await warning.waitFor({ state: 'hidden' })
  })

  await t.test('text crosses the clipboard in both directions', async () => {
    await untilEditorHas(page, 'Unsaved grüße 日本', async () => {
      await page.keyboard.type('Unsaved ')
      await page.evaluate(
        'navigator.clipboard.writeText("grüße 日本").then(() => dispatchEvent(new Event("focus")))',
      )
      await until(
        async () => (await page.locator('textarea').inputValue()) === 'grüße 日本',
        5000,
      ).catch(() => undefined)
      await page.keyboard.press('Control+v')
      // The editor fetches the text after the key, and nothing outside shows when it has arrived.
      await delay(500)
    })
  })

  await t.test('an unsaved editor survives kill -9 of the node', async () => {
    const reconnecting = page.getByText('Reconnecting…').waitFor()
    await atelier.kill('node')
    await reconnecting
    await page.getByText('Reconnecting…').waitFor({ state: 'hidden' })
    await untilDrawn(page)
    await page.keyboard.type('!')
    await untilEditorHas(page, 'Unsaved grüße 日本!')
    await screenshot(page, 'desktop-editor')
  })

  await t.test('opens no port, and refuses the display to another account', async (t) => {
    t.strictSame(
      (await listenersOf(atelier.directory)).filter(({ address }) => !/^[/@]/.test(address)),
      [],
    )
    const environment = readFileSync(`/proc/${await processOf('mousepad')}/environ`, 'utf8').split(
      '\0',
    )
    const env = Object.fromEntries(
      environment
        .filter((text) => /^(DISPLAY|XAUTHORITY)=/.test(text))
        .map((text) => text.split('=')),
    )
    t.equal(spawnSync('/usr/bin/xdpyinfo', { env }).status, 0, 'it opens with the cookie')
    t.equal(spawnSync('/usr/bin/xdpyinfo', { env, uid: NOBODY, gid: NOBODY }).status, 1)
  })

  await t.test('only keys and mouse count as use', async () => {
    const lastUse = async () => (await user.session(session.id)).lastUsedAt
    // After a key, the cursor of the editor blinks for a while, and the page asks for each picture.
    const before = await until(async () => {
      await page.keyboard.press('End')
      const first = await delay(2000).then(lastUse)
      return first === (await delay(4000).then(lastUse)) && first
    })
    await until(async () => (await page.keyboard.press('End'), (await lastUse()) > before))
  })

  await t.test('the keyboard can leave the desktop, and the page shows notices', async () => {
    await user.request('POST', '/api/v1/notices', {
      text: '<b>Maintenance</b>',
      severity: 'warning',
    })
    await page.reload()
    await page.getByText('<b>Maintenance</b>').waitFor()
    await untilDrawn(page)
    await page.keyboard.press('Control+Alt+Shift')
    await page.locator('button:focus', { hasText: 'Clipboard' }).waitFor()
  })

  await t.test('the page starts a stopped desktop again', async () => {
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await page.getByText('This session has ended.').waitFor()
    await until(async () => (await jobProcesses(atelier.directory)).length === 0)
    await page.getByRole('button', { name: 'Start again' }).click()
    await user.untilState(session.id, 'Active')
    await untilDrawn(page)
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
  })

  await t.test('Xfce opens a terminal, and a stop leaves no process', async () => {
    const xfce = await user.start('desktop')
    await page.goto(atelier.address + xfce.url)
    await until(() => processOf('xfdesktop'))
    await until(() => processOf('xfce4-panel'))
    await until(async () => {
      await page.mouse.click(700, 400)
      await page.keyboard.press('Control+Alt+t')
      return until(() => processOf('xfce4-terminal'), 5000).catch(() => undefined)
    })
    await until(async () => {
      await page.keyboard.type('\necho ')
      await typeLetters(page, RUSSIAN)
      await page.keyboard.type(` >${file}\n`)
      return isSaved(RUSSIAN)
    })
    await screenshot(page, 'desktop-xfce')
    await user.request('DELETE', `/api/v1/sessions/${xfce.id}`)
    await user.untilState(xfce.id, 'Stopped')
    await until(async () => (await jobProcesses(atelier.directory)).length === 0)
  })
})
