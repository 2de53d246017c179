import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'smol-toml'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { startConfigurable } from '../../fixtures/configurable-atelier.ts'
import { APP_PROGRAMS, appsOfManual } from '../../fixtures/sessions/apps.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { ownSettings, untilDrawn, untilEditorHas } from './desktop-page.ts'

t.test('apps on Slurm', async (t) => {
  const slurm = await startSlurm(t)
  const file = join(await dataDirectory(t), 'slurm-plugin.conf')
  await writeFile(file, `slurm-conf=${slurm.conf}\npoll-interval-seconds=0.5\n`)
  const { atelier, user, configure } = await startConfigurable([
    `launcher.clusters.Slurm={ type = "slurm", config_file = "${file}" }`,
  ])
  const { terminal, editor } = await appsOfManual()
  const there = {
    clusters: ['Slurm'],
    least_memory_mib: 700,
    variables: [`PATH=${APP_PROGRAMS}/bin:/usr/bin:/bin`],
  }
  await configure(
    stringify({
      apps: {
        files: {
          command: 'exec /usr/bin/python3 -m http.server --bind 127.0.0.1 $ATELIER_PORT',
          secret_header: 'X-Token',
          clusters: ['Slurm'],
        },
        terminal: { ...terminal, ...there },
        editor: { ...editor, clusters: ['Slurm'], variables: await ownSettings(t) },
      },
    }),
  )
  const { page, context, signIn } = await openBrowser(t)
  await signIn(user)
  await context.grantPermissions(['clipboard-read', 'clipboard-write'])

  await t.test('an app that ignores its secret warns its user', async (t) => {
    const { id, url } = await user.start('files')
    await page.goto(atelier.address + url)
    t.match(await user.session(id), { exposed: true, reason: /^Other accounts/ })
    await user.request('DELETE', `/api/v1/sessions/${id}`)
  })

  await t.test('the terminal is a job with the memory that the app needs', async () => {
    const { url } = await user.start('terminal')
    await page.goto(`${atelier.address}${url}?rendererType=dom`)
    await page.locator('.xterm-rows').getByText('$').first().waitFor()
    await page.keyboard.type(
      'echo "job $SLURM_JOB_ID has $(scontrol show job $SLURM_JOB_ID | grep -o MinMemoryNode=[0-9]*)"\n',
    )
    await page.getByText(/job \d+ has MinMemoryNode=700/).waitFor()
  })

  await t.test(
    'the dialog starts a desktop there, which survives kill -9 of the node',
    async (t) => {
      await page.goto(atelier.address)
      await page.getByRole('button', { name: 'New session' }).first().click()
      await page.getByRole('radio', { name: 'Editor' }).press('Space')
      await page.getByRole('button', { name: 'Start session' }).click()
      await page.waitForURL(/\/s\//)
      t.match(await user.session(page.url().split('/')[4] ?? ''), { cluster: 'Slurm' })
      await untilDrawn(page)
      await untilEditorHas(page, 'Unsaved', () => page.keyboard.type('Unsaved'))
      const reconnecting = page.getByText('Reconnecting…').waitFor()
      await atelier.kill('node')
      await reconnecting
      await untilEditorHas(page, 'Unsaved')
    },
  )
})
