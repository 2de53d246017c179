import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { basename, join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { makeWheel } from '../../ides/fixtures/wheel.ts'
import { rstudioUser } from './rstudio-user.ts'

/** Serves one package for R and one for Python below any path. Notes the first folder and the user agent of each download. */
async function startRepositories(t: Test) {
  const DESCRIPTION = 'Package: greet\nVersion: 1.0\n'
  const cwd = t.testdir({ greet: { DESCRIPTION, NAMESPACE: '' } })
  const { stdout: archive } = await execa('tar', ['-cz', 'greet'], { cwd, encoding: 'buffer' })
  const wheel = makeWheel(t, 'greet')
  const files: Record<string, string | Uint8Array> = {
    PACKAGES: DESCRIPTION,
    'greet_1.0.tar.gz': archive,
    greet: `<a href="${basename(wheel)}">${basename(wheel)}</a>`,
    [basename(wheel)]: readFileSync(wheel),
  }
  const downloads = new Set<string>()
  const server = createServer(({ url = '', headers }, response) => {
    const file = files[basename(url)]
    if (/\.(tar\.gz|whl)$/.test(url)) downloads.add(`${url.split('/')[1]} ${headers['user-agent']}`)
    response.writeHead(file === undefined ? 404 : 200, { 'content-type': 'text/html' }).end(file)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  const taken = () => {
    const lines = [...downloads].join('\n')
    downloads.clear()
    return lines
  }
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, taken }
}

t.test(
  "sessions and jobs install from the site's repositories, unless users name others",
  async (t) => {
    const { url, taken } = await startRepositories(t)
    const { account, user, start, write } = await rstudioUser(t, [
      `r.repository="${url}/site"`,
      `python.index="${url}/site"`,
    ])
    await write({
      // The machine that runs the tests may name its own index at each login.
      '.bash_profile': 'unset "${!PIP_@}" "${!UV_@}"\n',
      'install.sh': `set -e; cd "$(mktemp -dp .)"
      Rscript -e 'install.packages("greet", ".")'
      pip install --no-cache-dir --target a greet
      uv pip install --no-cache --target b greet`,
    })
    const install = async () => {
      const { id } = await submit(user, { script: join(account.home, 'install.sh') })
      await untilJob(user, id, { state: 'Finished' })
      t.comment(await (await user.fetch(`/api/v1/jobs/${id}/output`)).text())
      return taken()
    }
    const forBinaries = /^site .*R \(\d\.\d\.\d \S+-linux-gnu \S+ linux-gnu\)/
    const ofJob = await install()
    t.match(ofJob, forBinaries)
    t.match(ofJob, /\nsite pip\/.*\nsite uv\//)

    const { rstudio } = await start()
    await rstudio.value('install.packages("greet", tempdir()); 1')
    t.match(taken(), forBinaries)
    const kernel = await startKernel(
      user,
      (await user.start('jupyterlab', 'Active')).url,
      'python3',
    )
    await kernel.run('%pip install --no-cache-dir greet')
    t.match(taken(), /^site pip\//)

    await write({
      '.Rprofile': `options(repos = "${url}/mine")\n`,
      '.config/pip/pip.conf': `[global]\nindex-url = ${url}/mine\n`,
      '.config/uv/uv.toml': `[[index]]\nurl = "${url}/mine"\ndefault = true\n`,
    })
    t.match(await install(), /^mine R\/.*\nmine pip\/.*\nmine uv\//)
  },
)
