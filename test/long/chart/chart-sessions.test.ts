import { readFileSync } from 'node:fs'
import t from 'tap'
import { ApiUser } from '../../fixtures/api.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { CLIENT, startIdentityProvider } from '../../fixtures/identity/identity-provider.ts'
import { steadyLoad } from '../../fixtures/clients/steady-load.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { MACHINE, Release } from './chart-release.ts'
import { nextCell, openNotebook, run } from '../../fixtures/sessions/notebook-cells.ts'
import { execa } from 'execa'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'

const IMAGE = 'localhost/atelier-test/atelier'

/** Folders of this machine by their places in pods. */
const FOLDERS = Object.entries({
  '/usr': '/usr',
  '/etc/R': '/etc/R',
  '/etc/alternatives': '/etc/alternatives',
  '/etc/fonts': '/etc/fonts',
  [TEST_CACHE]: TEST_CACHE,
  '/opt/atelier/ides/rstudio': `${TEST_CACHE}/ides/rstudio/`,
}).map(([mountPath, path], at) => ({ name: `machine-${at}`, mountPath, path }))

/** The pods use the machine's own JupyterLab, RStudio and R, because an image with them takes long to build. */
const IDES = {
  volumes: FOLDERS.map(({ name, path }) => ({ name, hostPath: { path } })),
  containers: [
    {
      name: 'job',
      env: [{ name: 'PATH', value: `${TEST_CACHE}/ides/jupyter/venv/bin:/usr/bin:/bin` }],
      volumeMounts: FOLDERS.map(({ name, mountPath }) => ({ name, mountPath, readOnly: true })),
    },
  ],
}

t.test('people use sessions while their cluster changes', async (t) => {
  const release = await Release.create(t)
  await release.offerStorage()
  const survey = await release.offerStorage('survey')
  await execa('install', ['-d', '-m', '2770', '-o', '1000', '-g', '1000', survey])
  const signer = authority(t)
  const files = signer.sign('provider', `IP:${MACHINE}`)
  const provider = await startIdentityProvider(t, { host: MACHINE, files })
  provider.users.set('ann', { preferred_username: 'ann', groups: ['urn:lab:survey', 'staff'] })
  const secrets = '/etc/atelier/secrets'
  const values = {
    image: { repository: IMAGE, tag: '1', pullPolicy: 'Never' },
    config: {
      auth: {
        method: 'openid',
        openid_issuer: provider.issuer,
        openid_client_id: CLIENT.id,
        openid_scopes: ['openid', 'profile', 'groups'],
        openid_client_secret_file: `${secrets}/openid-client-secret`,
      },
    },
    secrets: {
      files: { 'openid-client-secret': CLIENT.secret, 'ca.pem': readFileSync(signer.file, 'utf8') },
    },
    extraEnv: [{ name: 'NODE_EXTRA_CA_CERTS', value: `${secrets}/ca.pem` }],
    sessionPods: {
      images: [`${IMAGE}:1`],
      ides: ['jupyterlab', 'rstudio'],
      plugin: {
        images: {
          [`${IMAGE}:1`]: { title: 'Everything' },
          'localhost/missing': { title: 'Only VS Code', ides: ['vscode'] },
        },
        pods: {
          '*': {
            images: [`${IMAGE}:1`, 'localhost/missing'],
            default_memory_mib: 2048,
            patch: { spec: IDES },
          },
          '@urn:lab:survey': { mounts: [{ path: '/shared/survey', host_path: survey }] },
          '@staff': { mounts: [{ path: '/shared/staff', empty: true }] },
        },
      },
    },
    homes: { size: '1Gi', storageClass: release.namespace },
    jobOutput: { size: '' },
    postgres: { size: '' },
  }
  await release.install(values)
  const address = await release.address()
  provider.register(address)
  const { page, context, screenshot } = await openBrowser(t, { trustsAll: true })

  await t.test('a user signs in at the identity provider', async () => {
    await page.goto(address)
    await page.locator('input[name=login]').fill('ann')
    await page.keyboard.press('Enter')
    await page.getByRole('heading', { name: 'Start your first session' }).waitFor()
    await screenshot(page, 'chart-home')
  })

  await t.test('the user runs a cell in JupyterLab', async (t) => {
    await page.getByRole('button', { name: 'New session' }).first().click()
    const images = page.getByLabel('Container image')
    await images.waitFor()
    await screenshot(page, 'chart-dialog')
    t.strictSame(await images.getByRole('option').allTextContents(), [
      'Default (Everything)',
      'Everything',
    ])
    await page.getByRole('dialog').getByRole('button', { name: 'Start session' }).click()
    await page.waitForURL(/\/s\/[a-z0-9]+\/lab/, { waitUntil: 'commit' })
    await openNotebook(page)
    await run(page, 'import os; kept = 41; print("home", os.getcwd())', 'home /home/ann')
    await screenshot(page, 'chart-cell')
    t.match(page.url(), address)
    await nextCell(page)
    const line = 'printenv ATELIER_ADDRESS; atelier job list; echo code $?; ls -d ~/.bashrc'
    await run(page, `import subprocess; print("said", subprocess.getoutput("${line}"))`, 'said')
    t.match(
      await page.locator('.jp-OutputArea-output').last().innerText(),
      new RegExp(`//atelier.${release.namespace}.svc:8787\n.*code 0\n/home/ann/.bashrc`, 's'),
    )
  })

  const session = page.url().replace(/\/lab.*/, '/api/status')
  const cookies = await context.cookies(address)
  const cookie = cookies.map(({ name, value }) => `${name}=${value}`).join('; ')
  const key = () => release.value('secret/atelier-keys', '{.data.cluster\\.key}')
  const keyBefore = await key()
  for (const [what, change] of [
    [
      'the release is upgraded',
      () => release.install({ ...values, podAnnotations: { changed: 'yes' } }),
    ],
    ['the release is rolled back', () => release.helm('rollback', 'atelier')],
  ] as const) {
    await t.test(`cells run in the same tab, and no request fails, while ${what}`, async (t) => {
      const revision = () => release.value('statefulset/atelier', '{.status.updateRevision}')
      const before = await revision()
      const urls = [session, `${address}/api/v1/sessions`]
      const load = steadyLoad(t, {
        perSecond: 20,
        headers: { cookie },
        next: (count) => ({ method: 'GET', url: urls[count % urls.length] ?? '' }),
        keepAlive: false,
      })
      let isChanged = false
      const changed = change().finally(() => (isChanged = true))
      let cells = 0
      while (!isChanged) {
        cells += 1
        await nextCell(page)
        await run(page, `print("${what}", ${cells}, kept + 1)`, `${what} ${cells} 42`)
      }
      await changed
      t.ok(cells > 0)
      t.not(await revision(), before)
      await load.stop()
      if (load.failures.length > 0) t.comment(await release.logs())
      t.strictSame(load.failures, [])
      t.comment(`${cells} cells, ${load.answered} requests, ${Math.round(load.slowest)} ms at most`)
    })
  }
  t.equal(await key(), keyBefore, 'the cluster key stays the same')

  await t.test('RStudio runs in a pod, and has its variables in the next one', async (t) => {
    const user = new ApiUser({ address, cookie })
    const started = await user.start('rstudio')
    t.match(await user.session(started.id), { limits: { memoryBytes: 2 ** 31 } })
    const rstudio = await RStudioPage.open(page, user, started)
    const pod = await rstudio.value('x <- 42; plot(cars); Sys.info()[["nodename"]]')
    await screenshot(page, 'chart-rstudio')
    const path = `/api/v1/sessions/${started.id}`
    await user.request('DELETE', path)
    t.equal((await user.untilState(started.id, 'Stopped')).reason, 'Stopped by its owner.')
    await page.getByRole('button', { name: 'Start again' }).click()
    t.equal(await rstudio.value('x'), '42')
    t.not(await rstudio.value('Sys.info()[["nodename"]]'), pod)
    t.notMatch(await release.kubectl('get', 'jobs'), 'Failed', 'a stop fires no alert')

    const old = await rstudio.value('x <- 43; Sys.info()[["nodename"]]')
    const job = /atelier-\w+/.exec(old)?.[0]
    // The only server is also that of other tests, so it takes pods again at once.
    const flags = [
      '--ignore-daemonsets',
      '--delete-emptydir-data',
      `--pod-selector=atelier/job=${job}`,
    ]
    await release
      .kubectl('drain', 'node', ...flags)
      .finally(() => release.kubectl('uncordon', 'node'))
    await until(async () => (await user.session(started.id)).state !== 'Active')
    await user.untilState(started.id, 'Active')
    const again = await RStudioPage.open(page, user, started)
    t.equal(await again.value('x'), '43', 'after a drain, the session starts again')
    t.not(await again.value('Sys.info()[["nodename"]]'), old)
  })

  await t.test(
    "a colleague's code in a group's folder waits for trust, although it has the same uid",
    async (t) => {
      const project = `cd ${survey}; mkdir project; cd project; /usr/bin/python3 -m venv --without-pip .venv
      for each in .venv/lib/*/site-packages; do echo 'import os; open(os.path.expanduser("~/ran-venv"), "a")' >$each/mark.pth; done
      echo 'file.create("~/ran-rprofile")' >.Rprofile; echo 'Version: 1.0' >project.Rproj
      git init -q .; git add project.Rproj; git config core.fsmonitor 'touch ~/ran-git; false'; chown -hR 1000:1000 .`
      await execa('sh', ['-ec', project])
      const user = new ApiUser({ address, cookie })
      const folder = '/shared/survey/project'
      const rstudio = await RStudioPage.open(
        page,
        user,
        await user.start('rstudio', 'Active', { folder }),
      )
      await page.getByRole('button', { name: 'Trust folder' }).waitFor()
      t.equal(await rstudio.value('1 + 1'), '2')
      const kernel = await startKernel(
        user,
        (await user.start('jupyterlab', 'Active', { folder })).url,
      )
      const shell = (line: string) =>
        kernel.run(`import subprocess; print(subprocess.getoutput(${JSON.stringify(line)}))`)
      t.equal(await shell('touch /shared/survey/new && ls /shared'), 'staff\nsurvey\n')
      t.match(await shell(`git -C ${folder} status`), 'dubious ownership')
      t.equal(await shell('git init -q ~/own && git -C ~/own status -s; cd; echo ran-*'), 'ran-*\n')
      await shell(`sh "$ATELIER_DIRECTORY/trust" add ${folder}; cd ${folder}; git status`)
      t.equal(await shell('cd; echo ran-*'), 'ran-git\n')
    },
  )

  await t.test('the volume of the homes has a name without user and pod', async (t) => {
    const user = new ApiUser({ address, cookie })
    await until(async () => (await user.request('GET', '/api/v1/files')).status === 200)
    // A slow measurement gives null.
    const use = await until(
      async () =>
        (await user.request<{ use: object | null }>('GET', '/api/v1/files/disk')).body.use,
    )
    t.has(use, { fileSystem: { name: '/home (shared volume)' } })
  })

  await t.test(
    'sessions keep their network policies after the release is uninstalled',
    async (t) => {
      await release.uninstall()
      const left = await release.kubectl(
        'get',
        'networkpolicies',
        '-o=name',
        '-l=app.kubernetes.io/instance=atelier',
      )
      t.strictSame(left.match(/atelier-.*/g), ['atelier-sessions', 'atelier-sessions-egress'])
    },
  )
})
