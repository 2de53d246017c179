import { randomBytes } from 'node:crypto'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { findAccount } from '../../../src/system/accounts/accounts.ts'
import { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import {
  CLIENT,
  clientSecretFile,
  startIdentityProvider,
} from '../../fixtures/identity/identity-provider.ts'
import { signIn } from '../../fixtures/identity/openid-steps.ts'

const EXAMPLE = join(import.meta.dirname, '../../../docs/examples/create-account.sh')

t.test('the example program creates accounts at the first sign-in', async (t) => {
  const provider = await startIdentityProvider(t)
  const folder = await dataDirectory(t)
  const [program, input] = [join(folder, 'create-account'), join(folder, 'input')]
  writeFileSync(program, `#!/bin/sh\ncat > ${input}\nexec ${EXAMPLE} "$@"\n`, { mode: 0o755 })
  const newName = () => {
    const name = `t-${randomBytes(4).toString('hex')}`
    t.teardown(() => execa('userdel', ['--remove', name], { reject: false }))
    return name
  }
  const admins = newName()
  const { nodes } = await startTestCluster(t, {
    nodes: 1,
    settings: {
      auth: {
        method: 'openid',
        openid_issuer: provider.issuer,
        openid_client_id: CLIENT.id,
        openid_client_secret_file: await clientSecretFile(t),
        openid_scopes: ['openid', 'profile', 'groups'],
        required_group: ['staff', 'students'],
        admin_group: admins,
      },
      launcher: { account_program: program },
    },
  })
  const address = nodes[0]?.address ?? ''
  provider.register(address)
  const arrive = (user: string, groups: readonly string[]) => {
    provider.users.set(user, { preferred_username: user, groups })
    return signIn(provider, address, user)
  }
  const ann = newName()

  await t.test('for a member of a required group', async (t) => {
    const { browser } = await arrive(ann, ['students'])
    const me = await new ApiUser({ address, cookie: browser.cookie }).request('GET', '/api/v1/me')
    t.match(me.body, { user: ann, role: 'user' })
    const { uid, mode } = statSync(`/home/${ann}`)
    t.strictSame([uid, mode & 0o777], [(await findAccount(ann))?.uid, 0o700])
    const { claims, ...given } = JSON.parse(readFileSync(input, 'utf8'))
    t.strictSame(given, { user: ann, method: 'openid', groups: ['students'] })
    t.equal(claims.preferred_username, ann)
  })

  await t.test(
    'not for others, not for the name of a group, and not after a deletion',
    async (t) => {
      await execa('userdel', ['--remove', ann])
      const cases = [
        [newName(), ['guests'], /Only members of the group staff or students/],
        [admins, ['staff'], /a group has this name/],
        [ann, ['staff'], /there is no account with this name/],
      ] as const
      for (const [user, groups, message] of cases) {
        t.match((await arrive(user, groups)).result, { code: 'ACCOUNT_REFUSED', message })
        t.equal(await findAccount(user), undefined)
      }
    },
  )

  await t.test('and its failure refuses the user with the reason in the log', async (t) => {
    const user = newName()
    await execa('mkdir', [`/home/${user}`])
    t.teardown(() => execa('rmdir', [`/home/${user}`]))
    t.match((await arrive(user, ['staff'])).result, {
      status: 403,
      message: /could not be created/,
    })
    const log = readFileSync(join(nodes[0]?.directory ?? '', 'launcher.log'), 'utf8')
    t.match(log, /may contain the files of an earlier user/)
  })
})
