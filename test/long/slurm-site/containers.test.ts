import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { NotebookPage } from '../notebooks/notebook-page.ts'
import { startNotebookUser } from '../notebooks/notebook-user.ts'
import { startSite } from './slurm-site.ts'

/** Prints the Debian in which Python runs, and the version of Python. This machine has Debian 12. */
const WHERE = `import platform, ssl, sqlite3; print("Debian", platform.freedesktop_os_release()["VERSION_ID"], "Python", platform.python_version())`

t.test('sessions and jobs run in the images of a site, with real Apptainer', async (t) => {
  const site = await startSite(t)
  const { user, browser, home, write, writeNotebook } = await startNotebookUser(t, [
    site.cluster('Slurm', 'modules=apptainer'),
    site.cluster('Bare'),
  ])
  const inImage = (image: string, more: object = {}) => ({
    cluster: 'Slurm',
    options: { image, ...more },
  })
  const stop = async ({ id }: SessionResponse) => {
    await user.request('DELETE', `/api/v1/sessions/${id}`)
    return user.untilState(id, 'Stopped')
  }
  const outputOf = async (file: string, choices: object, exitCode = 0) => {
    const { id } = await submit(user, { script: join(home, file), ...choices })
    await untilJob(user, id, { exitCode }, WAIT_LIMIT_MS)
    return (await user.request<string>('GET', `/api/v1/jobs/${id}/output`)).body
  }

  await t.test('users can choose the images, and no other files of their directory', async (t) => {
    const { body } = await user.request('POST', '/api/v1/sessions', {
      ide: 'jupyterlab',
      ...inImage('README.txt'),
    })
    t.match(JSON.stringify(body), /debian-13\.sif, no-python,? (or )?own-python\./)
  })

  await t.test('JupyterLab runs cells in an image without Python', async (t) => {
    const session = await user.start('jupyterlab', 'Active', inImage('no-python'))
    const cells = [WHERE, '!test -e /usr/bin/python3 || echo none', '%pip --version']
    await writeNotebook('where.ipynb', cells)
    const notebook = new NotebookPage(browser.page)
    await notebook.open(user, session, 'where.ipynb')
    t.match(await notebook.run(0), /^Debian 13 Python 3\.\d+/)
    t.match(await notebook.run(1), /^none/)
    t.match(await notebook.run(2), /^pip \d+/)
    await browser.screenshot(browser.page, 'slurm-container')
    await browser.page.goto('about:blank')
    await stop(session)
  })

  await t.test("kernels use the image's Python, which is not that of Jupyter", async (t) => {
    const session = await user.start('jupyterlab', 'Active', inImage('own-python'))
    const kernel = await startKernel(user, session.url)
    t.match(await kernel.run(WHERE), /^Debian 13 Python 3\.13\./)
    // Apptainer forwards the SIGTERM that Slurm also sends directly, which must not kill the session.
    await write(
      'save.sh',
      `trap "trap '' TERM; sleep 1; touch saved; exit" TERM; touch ready; while :; do sleep 0.1; done`,
    )
    await kernel.run(`import subprocess; subprocess.Popen(['setsid', '-f', 'sh', 'save.sh'])`)
    await until(() => existsSync(join(home, 'ready')))
    await stop(session)
    t.ok(existsSync(join(home, 'saved')), 'its programs have time to end')
  })

  await t.test('VS Code starts in an image', async (t) => {
    const session = await user.start('vscode', 'Active', inImage('no-python'))
    t.match(await (await user.fetch(session.url, { redirect: 'follow' })).text(), /workbench/)
    await stop(session)
  })

  await t.test('a notebook runs as a job in an image without Python', async (t) => {
    await writeNotebook('job.ipynb', ['!cp /etc/debian_version job.txt'])
    await outputOf('job.ipynb', inImage('no-python'))
    t.match(readFileSync(join(home, 'job.txt'), 'utf8'), /^13\./)
  })

  await t.test('a script runs in a SIF file, also if it asks for a GPU', async (t) => {
    await write('sif.sh', 'echo "$APPTAINER_NAME"; cut -d . -f 1 /etc/debian_version')
    const output = await outputOf('sif.sh', inImage('debian-13.sif', { gpus: 1 }))
    t.match(output, /^debian-13\.sif\n13$/m)
  })

  await t.test("a job's variables override those of its image, and stay text", async (t) => {
    await write('zone.sh', 'printf "<%s>" "$TZ" "$ODD"')
    t.match(await outputOf('zone.sh', inImage('own-python')), '<Etc/UTC><>')
    const environment = { TZ: 'Europe/Berlin', ODD: 'a$b $(id) `id` "it\'s",\n\\ü' }
    t.match(
      await outputOf('zone.sh', { ...inImage('own-python'), environment }),
      `<Europe/Berlin><${environment.ODD}>`,
    )
  })

  await t.test('a job says if its node has no Apptainer', async (t) => {
    const output = await outputOf('sif.sh', { ...inImage('no-python'), cluster: 'Bare' }, 127)
    t.match(output, /Cannot start the container, because \S+ has no program apptainer\./)
  })
})
