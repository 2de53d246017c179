import { once } from 'node:events'
import { rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { rootCertificates } from 'node:tls'
import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { createToken, laptopOf, signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { startNginx } from '../../fixtures/network/nginx.ts'

t.test('a laptop signs in', async (t) => {
  const cluster = await startTestCluster(t, { nodes: 1 })
  const [node] = cluster.nodes as [TestNode]
  const user = await cluster.signIn(node)
  const { id } = await user.start('ssh', 'Active', { name: 'Thesis' })
  const { page, signIn, screenshot, ownErrors } = await openBrowser(t)
  await signIn(user)

  await t.test("by the steps in the session's menu", async (t) => {
    const { home, start, output, run } = await laptopOf(t, user)
    await page.goto(user.address)
    await page.getByRole('button', { name: 'More actions for Thesis' }).click()
    await page.getByRole('menuitem', { name: 'Connect from your computer…' }).click()
    const download = page.waitForEvent('download')
    await page.getByRole('link', { name: 'Download atelier.js' }).click()
    await (await download).saveAs(join(home, (await download).suggestedFilename()))
    await page.locator('a[href^="vscode://vscode-remote/ssh-remote+thesis.atelier/"]').waitFor()
    await screenshot(page, 'ssh-steps')
    const [login, configure, ssh] = await page.locator('main code').allTextContents()

    const waiting = start(`env BROWSER=true ${login}`)
    await page.goto((await waiting.until(/^(http\S+)\n/m))[1] ?? '')
    await page.getByRole('button', { name: 'Allow' }).waitFor()
    await screenshot(page, 'ssh-allow')
    await page.getByRole('button', { name: 'Allow' }).click()
    await page.getByText('This computer is signed in.').waitFor()
    t.match(await waiting.ended, { exitCode: 0, stdout: /^Signed in to/ })
    t.equal(statSync(join(home, '.config/atelier/client/login.json')).mode & 0o777, 0o600)
    t.match(await output(`${configure} && ${ssh} echo inside`), /inside$/)
    t.match(await output('node atelier.js session list'), id)
    await output(`${ssh} 'echo true >/tmp/${id}.sh'`)
    t.teardown(() => rmSync(`/tmp/${id}.sh`))
    t.match(
      await output(`node atelier.js job submit /tmp/${id}.sh && node atelier.js job list`),
      `${id}.sh`,
    )

    await output('node atelier.js logout')
    t.match(await run(`${ssh} true`), { exitCode: 255, stderr: /Run: atelier login URL/ })
    const { body } = await user.request<{ items: { name: string }[] }>('GET', '/api/v1/tokens')
    t.strictSame(
      body.items.filter(({ name }) => name.includes('login')),
      [],
    )
    t.strictSame(ownErrors, [])
  })

  await t.test('"Open" of a session without an IDE shows the steps', async () => {
    await page.goto(`${user.address}/s/${id}/`)
    await page.getByRole('heading', { name: 'Connect from your computer' }).waitFor()
  })

  await t.test('with a browser on another computer', async (t) => {
    const waiting = (await laptopOf(t, user)).start(`atelier login ${user.address} --no-browser`)
    await page.goto((await waiting.until(/^(http\S+)\n/m))[1] ?? '')
    await page.getByRole('button', { name: 'Allow' }).click()
    waiting.type(`${await page.locator('main code').textContent()}\n`)
    t.match(await waiting.ended, { exitCode: 0, stdout: /^Signed in to/ })
  })

  await t.test("through a proxy, with the site's own authority", async (t) => {
    const site = authority(t)
    const { certificate_file: certificate, key_file: key } = site.sign('site', 'DNS:bench.example')
    const nodes = [new URL(node.address).host]
    const { port } = new URL(
      (await startNginx(t, { host: '127.0.0.1', nodes, tls: { certificate, key } })).address,
    )
    // Only this proxy knows the site's name.
    const proxy = createServer().on('connect', (_request, near) => {
      near.write('HTTP/1.1 200 OK\r\n\r\n')
      pipeline(near, connect(Number(port), '127.0.0.1'), near, () => {})
    })
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    t.teardown(() => void proxy.close())
    const { home, run, output } = await laptopOf(t, user)
    const login = `export HTTPS_PROXY=http://127.0.0.1:${(proxy.address() as AddressInfo).port}
      atelier login bench.example:${port} --with-token <<<${(await createToken(user)).token}`
    t.match(await run(login), { exitCode: 1, stderr: /is not trusted.* --ca FILE/ })
    t.match(
      await output(
        `${login} --ca ${site.file} && atelier ssh-config && ssh thesis.atelier echo inside`,
      ),
      /inside$/,
    )
    writeFileSync(join(home, 'bundle'), `${rootCertificates.join('\n')}\n`)
    const withBundle = `cat ${site.file} >>bundle; ${login} --ca bundle && atelier ssh thesis -- echo inside`
    t.match(await output(withBundle), /inside$/, "also among the system's authorities")
  })

  await t.test('to two servers side by side', async (t) => {
    const second = await startTestCluster(t, { nodes: 1 })
    const there = await second.signIn(second.nodes[0] as TestNode)
    await there.start('ssh', 'Active', { name: 'Thesis', folder: '/usr' })
    const { output, run, tokenId } = await signedInLaptop(t, user)
    const logIn = async (to: typeof user) =>
      output(`atelier login ${to.address} --with-token <<<${(await createToken(to)).token}`)
    const reachesSecond = async (ssh: string) =>
      (await output(`${ssh} printenv ATELIER_FOLDER`)) === '/usr'
    const host = `thesis${/hosts NAME(\S+)\./.exec(await logIn(there))?.[1]}`
    t.match(await run(`ssh ${host} true`), { exitCode: 255 }, 'not before ssh-config')
    t.equal(
      await output("atelier ssh-config >/dev/null; grep '^Host thesis' .ssh/config"),
      `Host ${host}\nHost thesis.atelier`,
    )
    await page.goto(`${user.address}/sessions/${id}/ssh`)
    await page.getByRole('checkbox', { name: /another Atelier server/ }).check()
    const shown = String(await page.getByText(/^ssh thesis\..+\.atelier$/).textContent())
    for (const ssh of [`ssh ${host}`, `atelier ssh ${host}`, 'atelier ssh thesis'])
      t.ok(await reachesSecond(ssh), ssh)
    for (const ssh of [
      shown,
      'ssh thesis.atelier',
      'atelier ssh thesis.atelier',
      `atelier ssh --server ${user.address} thesis`,
    ])
      t.notOk(await reachesSecond(ssh), ssh)
    await logIn(user)
    t.notMatch(JSON.stringify((await user.request('GET', '/api/v1/tokens')).body), tokenId)
    await output(`atelier logout --server ${there.address}`)
    t.match(await run(`ssh ${host} true`), { exitCode: 255, stderr: /not signed in/ })
    t.notOk(await reachesSecond('atelier ssh thesis'))
  })
})
