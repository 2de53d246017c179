// Homes are often on NFS, where sockets reach no other server and SQLite is slow. So a home gets only what must last.
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { rstudioUser } from '../rstudio/rstudio-user.ts'

const NOTEBOOK = {
  nbformat: 4,
  nbformat_minor: 5,
  metadata: {},
  cells: [
    {
      id: 'a',
      cell_type: 'code',
      source: '',
      execution_count: 1,
      metadata: { trusted: true },
      outputs: [{ output_type: 'display_data', metadata: {}, data: { 'text/html': '<b>a</b>' } }],
    },
  ],
}

async function isSqlite(path: string): Promise<boolean> {
  // IDEs remove their temporary files at any time.
  const file = await open(path).catch(() => undefined)
  const read = await file?.read(Buffer.alloc(15), 0, 15, 0)
  await file?.close()
  return read?.buffer.toString() === 'SQLite format 3'
}

t.test(
  'the real IDEs keep no socket in the home, and SQLite only for history and trust',
  async (t) => {
    const { account, user, context, start, stop, startAgain } = await rstudioUser(t)
    const find = async (type: string) => {
      const words = [account.home, '-ignore_readdir_race', '-type', type, '-printf', '%P\\n']
      return (await execa('find', words, { lines: true })).stdout
    }

    const jupyter = await user.start('jupyterlab')
    const notebook = `${jupyter.url}api/contents/signed.ipynb`
    await user.request('PUT', notebook, { type: 'notebook', content: NOTEBOOK })
    const kernel = await startKernel(user, jupyter.url)
    await kernel.run(
      `h = get_ipython().history_manager; h.store_inputs(1, 'kept = 1'); h.writeout_cache()`,
    )
    await start()
    const vscode = await user.start('vscode')
    const page = await context.newPage()
    await page.goto(user.address + vscode.url)
    await page.locator('.monaco-workbench').waitFor()
    const hosts = ['-u', account.name, '-f', 'type=extensionHost']
    await until(async () => !(await execa('pgrep', hosts, { reject: false })).failed)

    t.strictSame(await find('s'), [])
    const databases = []
    for (const file of await find('f'))
      if (await isSqlite(join(account.home, file))) databases.push(file)
    t.strictSame(databases.toSorted(), [
      '.ipython/profile_default/history.sqlite',
      '.local/share/jupyter/nbsignatures.db',
    ])

    await stop(jupyter)
    await startAgain(jupyter)
    const { body } = await user.request<{ content: typeof NOTEBOOK }>('GET', notebook)
    t.equal(body.content.cells[0]?.metadata.trusted, true, 'the notebook stays trusted')
    const next = await startKernel(user, jupyter.url)
    t.match(
      await next.run(`print(list(get_ipython().history_manager.search('kept*')))`),
      'kept = 1',
    )
  },
)
