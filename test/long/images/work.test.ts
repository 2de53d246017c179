import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { SERVER_PATHS } from '../../../src/launcher/plugins/local/images/runtime-config.ts'
import type { SessionResponse } from '../../fixtures/api.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { BUILT_PROGRAM, startTestCluster } from '../../fixtures/cluster.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { untilJob } from '../../fixtures/jobs/jobs.ts'
import { CASES, PROFILE } from '../../fixtures/jobs/same-job-cases.ts'
import { Workbench } from '../../fixtures/jobs/same-job-workbench.ts'
import { accountBehindGroup } from '../../fixtures/jobs/same-job.ts'
import { openKernel, startKernel } from '../../fixtures/sessions/kernel.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'
import { notebookText } from '../notebooks/notebook-user.ts'
import { allowLoopbackRegistries, imageCommand, SCIENCE, startRegistry } from './image-site.ts'

const IN_IMAGE = { options: { image: 'science' } }

/** Submits all jobs into the image. */
class ImageWorkbench extends Workbench {
  override get clusterField(): object {
    return IN_IMAGE
  }
}

await allowLoopbackRegistries(t)
const { source } = await (await startRegistry(t)).push(SCIENCE, 'science:1')
const { account, group } = await accountBehindGroup(t)
const { home, uid } = account
const launcher = {
  pam_service: makePamService(t, ...BY_PASSWORD, 'session required pam_permit.so'),
}
const app = {
  command: 'exec python3 -m http.server --bind 127.0.0.1 --directory /etc "$ATELIER_PORT"',
}
const cluster = await startTestCluster(t, {
  nodes: 1,
  account: account.name,
  settings: { launcher, apps: { web: app }, profiles: { usual: {}, small: { memory_mib: 64 } } },
})
const [node] = cluster.nodes
if (node === undefined) throw new Error('the node is missing')
const added = await imageCommand(node, 'add', 'science', source)
if (added.code !== 0) throw new Error(added.stderr)
const place = { user: await cluster.signIn(node), account, group, target: { keepsOrder: true } }
const [server, image] = [new Workbench(place), new ImageWorkbench(place)]
const { user } = place
const asUser = (command: string) =>
  execa('runuser', ['-u', account.name, '--', 'sh', '-ec', `cd; ${command}`])

/** Lists the owners and modes of the server's devices, and of the other paths that each image shows. */
async function listServerPaths(): Promise<readonly string[]> {
  const format = ['-printf', '%p %U %G %m\\n']
  const paths = SERVER_PATHS.filter((path) => existsSync(path))
  const devices = await execa('find', ['/dev', '-mindepth', '1', '-maxdepth', '1', ...format])
  const others = await execa('find', [...paths, '/', home, '-maxdepth', '0', ...format])
  return [devices, others].flatMap(({ stdout }) => stdout.split('\n'))
}
const pathsBefore = await listServerPaths()

image.write('.bash_profile', PROFILE)
for (const [title, run] of Object.entries(CASES)) await t.test(title, (t) => run(t, image))

await t.test('a job has the same account, cgroups and limits as on the server', async (t) => {
  const script = `id; umask; ulimit -n; cat /proc/self/oom_score_adj; grep CapEff /proc/self/status
    sed "s/$ATELIER_JOB_ID//" /proc/self/cgroup; readlink /proc/self/ns/net /proc/self/ns/pid /proc/self/ns/user
    touch shared; chgrp ${group} shared; stat -c '%U %G %a' shared; rm shared`
  const more = { profile: 'small' }
  const [outside, inside] = [
    await server.run('twin.sh', script, more),
    await image.run('twin.sh', script, more),
  ]
  t.match(outside.output, `${account.name} ${group} 644`)
  t.equal(inside.output, outside.output)
  const { job } = await image.run(
    'large.sh',
    'exec dd if=/dev/zero of=/dev/null bs=200M count=1',
    more,
  )
  t.match(job, { exitCode: 137, reason: /memory limit of 64 MiB/ })
})

await t.test('the image is read-only and closed, and gives no privileges', async (t) => {
  const script = `exec 2>&1; cut -d . -f 1 /etc/debian_version; setuid-id -u; stat -c '%U %F' /opt/conda /opt/zero
    touch /opt/conda/new; ls /.atelier-host${node.directory}/images/*; echo "$TZ <$XDG_CACHE_HOME>"`
  const lines = (await image.run('closed.sh', script)).output.trim().split('\n')
  t.strictSame(lines.slice(0, 4), ['13', String(uid), 'root directory', 'root regular empty file'])
  t.match(
    lines.slice(4).join('\n'),
    /^touch: .*Read-only file system\nls: .*Permission denied\nEtc\/UTC <>$/,
  )
  const [stored = ''] = readdirSync(join(node.directory, 'images'))
  t.notOk(readdirSync(join(node.directory, 'images', stored, 'rootfs')).includes('.atelier-host'))
})

await t.test('a stopped job gets SIGTERM once', async (t) => {
  const script = `import signal, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
print("up", flush=True)
print(signal.sigwait([signal.SIGTERM]).name, signal.sigtimedwait([signal.SIGTERM], 1))`
  const job = await image.submit('signals.py', script)
  await until(async () => (await image.output(job)) === 'up\n')
  await untilJob(user, job.id, { state: 'Running' })
  await user.request('POST', `/api/v1/jobs/${job.id}/stop`)
  t.equal((await image.result(job)).output, 'up\nSIGTERM None\n')
})

await t.test(
  "the image's Python and R win over the login, and have their own libraries",
  async (t) => {
    await asUser(`mkdir bin; for name in python3 R Rscript; do printf '#!/bin/sh\\necho login\\n' >bin/$name; done; chmod +x bin/*
    /usr/bin/python3 -m venv --without-pip activated; mkdir server-library`)
    image.write(
      '.bash_profile',
      'PATH=$HOME/bin:$PATH; . ~/activated/bin/activate; export R_LIBS=$HOME/server-library',
    )
    const own = `${home}/.local/share/atelier/images/science`
    const python = await image.run(
      'which.py',
      'import site, sys; print(sys.prefix, site.getuserbase())',
    )
    t.equal(python.output, `/opt/conda ${own}/python\n`)
    const r = await image.run('which.R', '# install.packages\ncat(.libPaths()[1])')
    t.equal(r.output, `${own}/R/4.5`)
  },
)

await t.test('an environment of the server is not used, and one of the image is', async (t) => {
  await asUser('mkdir project; /usr/bin/python3 -m venv --without-pip project/.venv')
  const script = 'import sys; print(sys.prefix)'
  const refused = await image.run('project/prefix.py', script)
  t.equal(refused.job.exitCode, 126)
  t.match(
    refused.job.reason,
    `${home}/project/.venv is not used, because it needs Python 3.11 in /usr/bin`,
  )
  await image.run('renew.sh', 'python3 -m venv --clear --without-pip project/.venv')
  const fitting = await image.run('project/prefix.py', script)
  t.strictSame([fitting.output, fitting.job.warnings], [`${home}/project/.venv\n`, undefined])
})

await t.test('a folder that the image does not show is named', async (t) => {
  const folder = `/srv/${account.name}`
  mkdirSync(folder, { mode: 0o755 })
  t.teardown(() => rmSync(folder, { recursive: true }))
  writeFileSync(`${folder}/hidden.sh`, 'true', { mode: 0o644 })
  const message = `The image science does not show ${folder}`
  t.match((await image.run('in.sh', 'true', { workingDirectory: folder })).job.reason, message)
  const script = { script: `${folder}/hidden.sh`, workingDirectory: home }
  t.match((await image.run('in.sh', 'true', script)).output, message)
  t.match((await user.start('jupyterlab', 'Failed', { ...IN_IMAGE, folder })).logTail, message)
})

await t.test('a notebook runs as a job', async (t) => {
  const cell = 'import sys; open("notebook.txt", "w").write(sys.prefix)'
  t.equal((await image.run('cells.ipynb', notebookText([cell]))).job.exitCode, 0)
  t.equal((await asUser('cat notebook.txt')).stdout, '/opt/conda')
})

await t.test(
  'the dialog starts RStudio with the R of the image, which leaves out unknown options',
  async (t) => {
    await asUser(`mkdir site; printf 'unknown-key=0\\ncopilot-enabled=0\\n' >site/rsession.conf
    printf '\\nexport RSTUDIO_CONFIG_DIR=~/site\\n' >>.bash_profile`)
    const browser = await openBrowser(t)
    await browser.signIn(user)
    const { page } = browser
    await page.goto(user.address)
    await page.getByRole('button', { name: 'New session' }).first().click()
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('radio', { name: 'RStudio' }).press('Space')
    await dialog.getByLabel('Container image').selectOption('science')
    await dialog.getByText('Python and R are those of the image science.').waitFor()
    await browser.screenshot(page, 'image-dialog')
    const created = page.waitForResponse(
      (response) =>
        response.url().endsWith('/api/v1/sessions') && response.request().method() === 'POST',
    )
    await dialog.getByRole('button', { name: 'Start session' }).click()
    await created
    // The page would open the session itself, at the same time as this test.
    await page.goto('about:blank')
    const { body } = await user.request<{ items: SessionResponse[] }>('GET', '/api/v1/sessions')
    const session = await user.untilState(
      body.items.find(({ ide }) => ide === 'rstudio')?.id ?? '',
      'Active',
    )
    for (const other of page.context().pages()) if (other !== page) await other.close()
    const rstudio = await RStudioPage.open(browser.page, user, session)
    t.equal(
      await rstudio.value('.libPaths()[1]'),
      `${home}/.local/share/atelier/images/science/R/4.5`,
    )
    await browser.page.goto('about:blank')
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    t.equal((await user.untilState(session.id, 'Stopped')).reason, 'Stopped by its owner.')
  },
)

await t.test("VS Code and the site's apps start", async (t) => {
  const vscode = await user.start('vscode', 'Active', IN_IMAGE)
  t.match(await (await user.fetch(vscode.url, { redirect: 'follow' })).text(), /workbench/)
  const web = await user.start('web', 'Active', IN_IMAGE)
  t.match(await (await user.fetch(`${web.url}debian_version`)).text(), /^13\./)
  for (const { id } of [vscode, web]) await user.request('DELETE', `/api/v1/sessions/${id}`)
})

await t.test(
  'a kernel keeps its variables while Atelier restarts and the image is removed',
  async (t) => {
    const session = await user.start('jupyterlab', 'Active', IN_IMAGE)
    const kernel = await startKernel(user, session.url)
    t.equal(await kernel.run('import sys; kept = sys.prefix; print(kept)'), '/opt/conda\n')
    const terminal =
      '!bash --rcfile $ATELIER_DIRECTORY/bashrc -ic "type -P python3 R; printenv VIRTUAL_ENV R_LIBS; atelier --version" 2>/dev/null'
    t.match(await kernel.run(terminal), /^\/opt\/conda\/bin\/python3\s+\/usr\/bin\/R\s+\d+\.\d+/)
    await asUser('mkdir old; /usr/bin/python3 -m venv --without-pip old/.venv')
    const notebook = {
      path: 'old/a.ipynb',
      name: 'a.ipynb',
      type: 'notebook',
      kernel: { name: 'python3' },
    }
    const { body } = await user.request<{ kernel: { id: string } }>(
      'POST',
      `${session.url}api/sessions`,
      notebook,
    )
    const ofProject = openKernel(user, session.url, body.kernel.id)
    t.match(
      await ofProject.run('pass'),
      `Atelier: The Python environment ${home}/old/.venv is not used`,
    )
    t.equal(await ofProject.run('pass'), '')
    t.equal((await imageCommand(node, 'remove', 'science')).code, 0)
    await node.kill()
    await node.change(BUILT_PROGRAM)
    const again = openKernel(user.at(node.address), session.url, kernel.id)
    t.equal(await again.run('import decimal, xml.dom.minidom; print(kept)'), '/opt/conda\n')
  },
)

await t.test('the paths of the server have the same owners and modes as before', async (t) => {
  const now = new Map((await listServerPaths()).map((line) => [line.split(' ')[0], line]))
  // Other tests create and remove loop devices.
  const changed = pathsBefore.filter((line) => (now.get(line.split(' ')[0]) ?? line) !== line)
  t.strictSame(changed, [])
})
