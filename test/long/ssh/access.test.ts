import t from 'tap'
import { WebSocket } from 'ws'
import { SSH_PATH } from '../../../src/ides/ssh/protocol.ts'
import { SignInLinks } from '../../../src/database/stores/auth/sign-in-links.ts'
import { type ApiUser, signIn } from '../../fixtures/api.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { createToken, signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { WAIT_LIMIT_MS } from '../../fixtures/until.ts'

t.test("only a session's owner can connect", async (t) => {
  const admins = `t-${crypto.randomUUID().slice(0, 8)}`
  const accounts = [
    await makeAccount(t, { options: ['--shell', '/usr/bin/zsh'] }),
    await makeAccount(t),
    await makeAccount(t, { groups: [admins] }),
  ] as const
  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: { method: 'pam', admin_group: admins },
      launcher: { pam_service: makePamService(t, ...BY_PASSWORD), pam_sessions: false },
    },
  })
  const [{ address }, holder] = cluster.nodes as [TestNode, TestNode]
  const links = new SignInLinks({ database: cluster.db })
  const [owner, other, admin] = (await Promise.all(
    accounts.map(async ({ name }) =>
      signIn(`${address}/sign-in#${await links.create(name, WAIT_LIMIT_MS)}`),
    ),
  )) as [ApiUser, ApiUser, ApiUser]
  await untilAllSeeAll(admin, cluster)
  const { id } = await owner.start('ssh')
  const laptop = await signedInLaptop(t, owner)
  t.equal(await laptop.output(`ssh ${id}.atelier id -un`), accounts[0].name)

  /** Returns the status for a client that leaves out the question for the host. */
  const statusWith = (headers: Record<string, string>) =>
    new Promise((resolve) => {
      const socket = new WebSocket(`${address}/s/${id}${SSH_PATH}?stream=12345678`, { headers })
      socket.on('error', () => {}).on('open', () => resolve(101))
      socket.on('unexpected-response', (request, { statusCode }) => {
        request.destroy()
        resolve(statusCode)
      })
    })
  const bearerOf = async (user: ApiUser, scopes?: string[]) => ({
    authorization: `Bearer ${(await createToken(user, scopes)).token}`,
  })

  await t.test(
    'the first connection to a Jupyter session works after a kernel has run',
    async (t) => {
      const jupyter = await owner.start('jupyterlab')
      const kernel = await startKernel(owner, jupyter.url)
      t.equal(await kernel.run('print(6 * 7)'), '42\n')
      t.equal(await laptop.output(`ssh ${jupyter.id}.atelier id -un`), accounts[0].name)
      await owner.request('DELETE', `/api/v1/sessions/${jupyter.id}`)
    },
  )

  await t.test('another user and an administrator are refused', async (t) => {
    for (const user of [other, admin]) {
      const refused = await (await signedInLaptop(t, user)).run(`ssh ${id}.atelier true`)
      t.match(refused, { exitCode: 255, stderr: `You have no session ${id}.` })
      t.equal(await statusWith(await bearerOf(user)), 404)
    }
    const entries = await auditEntries(admin, { action: 'session.refused' }, 2)
    t.strictSame(
      entries.map(({ actor }) => actor),
      [accounts[1].name, accounts[2].name],
    )
  })

  await t.test('the owner needs a token with the scope ssh', async (t) => {
    t.equal(await statusWith(await bearerOf(owner)), 410, 'the front knows no such connection')
    t.equal(
      await statusWith(await bearerOf(owner, ['read', 'sessions', 'jobs', 'files', 'admin'])),
      403,
    )
    t.equal(await statusWith({ cookie: owner.cookie, origin: address }), 401)
  })

  await t.test("another account of the host cannot open the session's socket", async (t) => {
    const socket = await laptop.output(`ssh ${id}.atelier 'ls $ATELIER_DIRECTORY/ssh.sock'`)
    const connect = `import socket; socket.socket(socket.AF_UNIX).connect('${socket}')`
    t.match(
      (await runAs(accounts[1], ['/usr/bin/python3', '-c', connect])).output,
      /Permission denied/,
    )
  })

  await t.test('a lock at another node closes connections', async (t) => {
    const shell = laptop.start(`ssh ${id}.atelier 'echo ready; cat'`)
    await shell.until(/ready/)
    const began = performance.now()
    await admin.at(holder.address).request('PUT', `/api/v1/users/${accounts[0].name}/lock`, {})
    t.equal((await shell.ended).exitCode, 255)
    t.comment(`ssh ended after ${Math.round(performance.now() - began)} ms`)
  })
})
