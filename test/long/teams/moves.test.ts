import * as fs from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { Moved } from '../../../src/files/protocol.ts'
import { mountSmallDisk } from '../../api/files/fixtures.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { makeAccount, runAs, type TestAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { until } from '../../fixtures/until.ts'
import { whileWriting } from '../../teams/writer.ts'

t.test('JupyterLab and the page Files move alike', async (t) => {
  // Homes and teams are on one file system.
  const base = await dataDirectory(t)
  fs.chmodSync(base, 0o755)
  const [ann, bob] = [await makeAccount(t, { options: ['--base-dir', base] }), await makeAccount(t)]
  const atelier = await startTestAtelier(t, [
    'auth.method="pam"',
    `launcher.pam_service="${makePamService(t, ...BY_PASSWORD)}"`,
    `teams.directory="${base}/teams"`,
  ])
  const user = await signInByPassword(atelier.address, ann)
  const person = { ...ann, groups: [] }
  const at = (path: string) => join(ann.home, path)
  const sh = async (account: TestAccount, script: string) =>
    (await runAs(account, ['sh', '-ec', `umask 022; cd ${ann.home}; ${script}`])).exitCode === 0
  await user.request('POST', '/api/v1/teams', { name: 'lab' })
  await user.request('PUT', `/api/v1/teams/lab/members/${bob.name}`, { role: 'editor' })
  mountSmallDisk(t, join(base, 'disk'))
  await sh(ann, `chmod 755 .; ln -s ${base}/teams/lab ${base}/disk .`)
  await until(() => sh(bob, 'test -w lab'))
  const contents = `${(await user.start('jupyterlab')).url}api/contents`

  /** Each returns the problem, or null. */
  const movers = {
    async jupyter(from: string, path: string) {
      const { status, body } = await user.request<{ message: string }>(
        'PATCH',
        `${contents}/${from}`,
        {
          path,
        },
      )
      return status === 200 ? null : body.message
    },
    async files(from: string, to: string) {
      const ask = { paths: [at(from)], folder: dirname(at(to)) }
      return (await user.request<{ items: Moved[] }>('POST', '/api/v1/files/move', ask)).body
        .items[0]?.problem
    },
  }
  const hasAcls = async (path: string) => (await execa('getfacl', ['-Rsp', at(path)])).stdout !== ''

  for (const [name, move] of Object.entries(movers)) {
    const inTeam = `lab/${name}`
    await sh(
      ann,
      `mkdir ${name}; cd ${name}; seq 300 | xargs touch; truncate -s 50M 1; ln 1 linked; touch -d @1000 *`,
    )
    const { ino } = fs.statSync(at(`${name}/1`))
    const kept = { mtimeMs: 1_000_000, nlink: 2, blocks: 0 }
    const moveInUse = (from: string, to: string) =>
      whileWriting({ person, folder: at(from), kind: 'log' }, () => move(from, to))

    await t.test(`${name}: a folder in use enters and leaves a team by a rename`, async (t) => {
      for (const [from, to] of [
        [name, inTeam],
        [inTeam, name],
      ] as const) {
        const { result, lostIn } = await moveInUse(from, to)
        t.strictSame([result, await lostIn(person, at(to))], [null, []])
        t.match(fs.statSync(at(`${to}/1`)), { ...kept, ino })
        t.equal(await sh(bob, `cd ${to}; for file in *; do test -w $file; done`), to === inTeam)
        t.equal(await hasAcls(to), to === inTeam)
      }
    })

    await t.test(`${name}: a move to another disk waits for the program's end`, async (t) => {
      const { result, lostIn } = await moveInUse(name, `disk/${name}`)
      t.match(result, /A program is writing to .*writer-/)
      t.strictSame(await lostIn(person, at(name)), [])
      await sh(ann, `rm ${name}/writer-*`)
      t.equal(await move(name, `disk/${name}`), null)
      t.match(fs.statSync(at(`disk/${name}/1`)), kept)
      t.notOk(fs.existsSync(at(name)))
    })

    await t.test(`${name}: a colleague's folder leaves as a copy`, async (t) => {
      await sh(bob, `mkdir ${inTeam}; echo 1 >${inTeam}/data`)
      t.equal(await move(inTeam, name), null)
      t.match(fs.statSync(at(`${name}/data`)), { uid: ann.uid, mode: 0o100_600 })
      t.notOk(await hasAcls(name))
      t.ok(await sh(bob, `cat lab/.Trash-team/files/${name}/data`))
    })
  }

  await t.test("Jupyter's copy in the home does not have the team's access", async (t) => {
    await sh(ann, 'mkdir -p copies lab/draft/inner; echo 1 | tee lab/single >lab/draft/inner/file')
    for (const from of ['lab/draft', 'lab/single'])
      t.equal((await user.request('POST', `${contents}/copies`, { copy_from: from })).status, 201)
    t.notOk(await hasAcls('copies'))
    t.notOk(await sh(bob, 'test -w copies/single || cat copies/draft*/inner/file'))
  })
})
