// Follows the manual's page on AI assistants.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { execa } from 'execa'
import { parse } from 'smol-toml'
import t from 'tap'
import { checkPage } from '../../browser/scene-check.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount, runAs, type TestAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { leaksOf } from '../../fixtures/secrets.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { blocksOf } from './manual-blocks.ts'

const KEY = 'made-up-key-4711'

/** A stand-in for a model with the streaming API of OpenAI. It needs the key, and says whether it was offered tools for notebooks. */
const model = createServer((request, response) => {
  void request.toArray().then((chunks) => {
    const body = chunks.join('')
    if (request.headers.authorization !== `Bearer ${KEY}`) return response.writeHead(401).end('{}')
    const delta = {
      role: 'assistant',
      content: body.includes('"read_notebook"') ? 'I have my tools.' : 'I have no tools.',
    }
    const chunk = {
      id: 'a',
      object: 'chat.completion.chunk',
      created: 1,
      model: 'course-model',
      choices: [{ index: 0, delta, finish_reason: 'stop' }],
    }
    return response
      .setHeader('content-type', 'text/event-stream')
      .end(`data: ${JSON.stringify(chunk)}\n\ndata: [DONE]\n\n`)
  })
}).listen(0, '127.0.0.1')
await once(model, 'listening')
t.teardown(() => model.close().closeAllConnections())

const stat201 = `stat201-${process.pid}`
const step = blocksOf('administrators/ai-assistants.md', {
  stat201,
  'https://models.example.com': `http://127.0.0.1:${(model.address() as AddressInfo).port}`,
})
const [ada, bob] = [await makeAccount(t, { groups: [stat201] }), await makeAccount(t)]
// In place of /etc/jupyter, which all tests share.
await runAs(ada, [
  'sh',
  '-c',
  'mkdir "$0"; echo "$1" >"$0/jupyter_server_config.json"',
  join(ada.home, '.jupyter'),
  step('PersonaManager'),
])
const { ides, limits = {} } = parse(step('[ides]')) as Record<string, Record<string, unknown>>
const cluster = await startTestCluster(t, {
  nodes: 1,
  settings: {
    auth: { method: 'pam' },
    launcher: {
      pam_service: makePamService(t, ...BY_PASSWORD, 'session required pam_unix.so'),
    },
    ides: { ...ides, directory: join(TEST_CACHE, 'ides-with-ai') },
    limits,
    log: { level: 'debug' },
  },
})
const [node] = cluster.nodes as [TestNode]
const where = [
  '--config',
  join(node.directory, 'atelier.toml'),
  '--set',
  `server.port=${new URL(node.address).port}`,
]
await execa(
  process.execPath,
  [BUILT_PROGRAM, ...step('secret set').trim().split(' ').slice(1), ...where],
  { input: KEY, extendEnv: false },
)
const user = await signInByPassword(node.address, ada)
const { page, signIn, screenshot } = await openBrowser(t)
await signIn(user)

await t.test('a user adds a secret on the page Settings, beside that of her group', async (t) => {
  await page.goto(`${node.address}/settings`)
  await page.getByRole('button', { name: 'Add secret' }).click()
  await page.getByRole('textbox', { name: 'Name' }).fill('DB_PASSWORD')
  await page.getByRole('textbox', { name: 'Value' }).fill('pä$$ word')
  await page.getByRole('button', { name: 'Save secret' }).click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await checkPage(t, {
    page,
    screenshot,
    name: 'secrets',
    complete: () => page.getByText(`of the group ${stat201}`).waitFor(),
  })
  t.notMatch(await page.content(), /made-up|pä\$/)
})

await t.test(
  "a second session chats with the group's key, and has its own closed port",
  async (t) => {
    await user.start('jupyterlab')
    const { url } = await user.start('jupyterlab')
    // Before the first kernel, which has a port too.
    const ports = await until(async () => {
      const { stdout } = await execa('ss', ['-Htlne4'])
      const found = [...stdout.matchAll(new RegExp(`:(\\d+) .*uid:${ada.uid} `, 'g'))]
      return found.length === 2 && found.map(([, port]) => port)
    })
    const kernel = await startKernel(user, url)
    t.equal(await kernel.run('import os; print(os.environ["DB_PASSWORD"])'), 'pä$$ word\n')
    await page.setViewportSize({ width: 1280, height: 800 })
    await page.goto(`${node.address}${url}lab?reset`)
    await page.locator('.jp-LauncherCard', { hasText: 'Chat' }).first().click()
    await page.getByText('Jupyternaut').first().waitFor()
    await page.locator('.jp-chat-input-container').getByRole('combobox').first().fill('Hello')
    await page.keyboard.press('Enter')
    t.equal(await page.getByText(/I have \w+ tools/).innerText(), 'I have my tools.')
    await screenshot(page, 'assistant')

    // A closed port does not answer, so the kernel repeats the request only once.
    const connect = `import socket, sys
client = socket.socket()
client.setsockopt(socket.IPPROTO_TCP, socket.TCP_SYNCNT, 1)
client.connect(("127.0.0.1", int(sys.argv[1])))`
    const connects = ({ uid, gid }: TestAccount) =>
      Promise.all(
        ports.map((port) =>
          execa('/usr/bin/python3', ['-Ic', connect, String(port)], { uid, gid }).then(
            Boolean,
            () => false,
          ),
        ),
      )
    t.strictSame(await connects(ada), [true, true])
    t.strictSame(await connects(bob), [false, false])
    t.strictSame(await leaksOf(cluster, [KEY, btoa(KEY)]), [])
  },
)

await t.test('a replaced secret keeps its settings', async (t) => {
  const words = [BUILT_PROGRAM, 'secret', 'set', 'PROD', '--group', stat201, '--json', ...where]
  const set = (...more: string[]) =>
    execa(process.execPath, [...words, ...more], { input: 'x', extendEnv: false })
  await set('--as-file', '--on-request')
  t.strictSame(JSON.parse((await set()).stdout), { name: 'PROD', isFile: true, isAutomatic: false })
})
