import { randomBytes } from 'node:crypto'
import { chmod, chown, mkdir, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { ensureAccount } from '../../src/system/accounts/accounts.ts'
import { ApiUser } from '../fixtures/api.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../fixtures/cluster.ts'
import {
  CLIENT,
  clientSecretFile,
  startIdentityProvider,
} from '../fixtures/identity/identity-provider.ts'
import { signIn } from '../fixtures/identity/openid-steps.ts'
import { needs } from '../fixtures/needs.ts'
import { until } from '../fixtures/until.ts'

const newName = () => `t-${randomBytes(4).toString('hex')}`
const output = async (program: string, ...args: string[]) =>
  (await execa(program, args, { reject: false })).stdout

t.test(
  'a restore on a reinstalled server gives a class its materials back',
  needs('accounts'),
  async (t) => {
    const [course, lecturer, student] = [newName(), newName(), newName()]
    async function removeAccounts() {
      for (const name of [lecturer, student]) {
        const group = await output('id', '--group', '--name', name)
        if (group === '') continue
        await execa('userdel', ['--force', name])
        await execa('groupdel', [group])
      }
      await execa('groupdel', [course], { reject: false })
    }
    // Before the cluster starts, so that it runs after the node has stopped.
    t.teardown(removeAccounts)
    const place = await dataDirectory(t)
    await chmod(place, 0o755)
    const [homes, teams, backup] = [
      join(place, 'homes'),
      join(place, 'teams'),
      join(place, 'backup.gz'),
    ]
    for (const folder of [homes, teams]) await mkdir(folder, { mode: 0o755 })
    await chown(teams, (await ensureAccount('atelier', 'service')).account.uid, 0)
    const provider = await startIdentityProvider(t)
    const { nodes, db } = await startTestCluster(t, {
      nodes: 1,
      settings: {
        auth: {
          method: 'openid',
          openid_issuer: provider.issuer,
          openid_client_id: CLIENT.id,
          openid_client_secret_file: await clientSecretFile(t),
          openid_scopes: ['openid', 'profile', 'groups'],
        },
        // So many ids that the reinstalled server does not choose one of the backup by chance.
        accounts: { uids: '1500000000-1599999999', homes, groups: [course] },
        teams: { directory: teams, creators: [lecturer] },
      },
    })
    const [node] = nodes as [TestNode]
    const atelier = (...args: string[]) =>
      execa(
        process.execPath,
        [BUILT_PROGRAM, ...args, '--config', join(node.directory, 'atelier.toml')],
        { extendEnv: false, reject: false },
      )
    const arrive = async (name: string) => {
      provider.register(node.address)
      provider.users.set(name, { preferred_username: name, groups: [course] })
      const { browser, result } = await signIn(provider, node.address, name)
      t.equal(result.message, undefined, `${name} signs in`)
      return new ApiUser({ address: node.address, cookie: browser.cookie })
    }
    const ids = () => Promise.all([output('id', lecturer), output('id', student)])
    const slides = join(teams, 'materials', 'slides')
    const readSlides = () => output('runuser', '-u', student, '--', 'cat', slides)

    const owner = await arrive(lecturer)
    await arrive(student)
    await owner.request('POST', '/api/v1/teams', { name: 'materials' })
    await owner.request('PUT', `/api/v1/teams/materials/members/@${course}`, { role: 'reader' })
    await until(async () => {
      await writeFile(slides, 'week 1').catch(() => undefined)
      return (await readSlides()) === 'week 1'
    })
    const before = await ids()
    t.match(await atelier('backup', backup), { exitCode: 0 })

    // The new server has the team folder, but not yet the homes.
    await node.stop()
    await node.die()
    await removeAccounts()
    await rm(join(node.directory, 'launcher', 'accounts'), { recursive: true })
    await db.query('drop schema atelier cascade')
    await rename(join(homes, lecturer), join(place, 'earlier-home'))
    await node.revive()
    await until(() => output('getent', 'group', course))
    await arrive(lecturer)
    await node.stop()

    t.match(await atelier('restore', backup, '--replace'), {
      exitCode: 1,
      stderr: `${join(homes, lecturer)} belongs to the new uid`,
    })
    t.strictSame(await db.query('select name from atelier.teams'), [], 'nothing was restored')
    await rename(join(homes, lecturer), join(place, 'new-home'))
    await rename(join(place, 'earlier-home'), join(homes, lecturer))
    t.match(await atelier('restore', backup, '--replace'), {
      exitCode: 0,
      stdout: `when the nodes start: @${course}, ${lecturer}.`,
    })
    await node.start()
    await until(async () => (await ids()).every((line) => line.includes(`(${course})`)))
    t.strictSame(await ids(), before)
    t.equal(await readSlides(), 'week 1')
    t.strictSame(await db.query('select user_name from atelier.team_members where is_absent'), [])
    await arrive(lecturer)
    t.match(await atelier('doctor', '--only', 'accounts'), { exitCode: 0 })
  },
)
