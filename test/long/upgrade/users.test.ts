import t from 'tap'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount, replaceAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { newToken, statusEverywhere, untilStatus } from '../../fixtures/identity/user-access.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'

const { version, program } = LAST_RELEASE

t.test(`the credentials of release ${version} stay bound to their accounts`, async (t) => {
  const settings = {
    auth: { method: 'pam' },
    launcher: { pam_service: makePamService(t, ...BY_PASSWORD) },
  }
  const { nodes } = await startTestCluster(t, { nodes: 1, program, settings })
  const [node] = nodes as [TestNode]
  const hire = async () => {
    const account = await makeAccount(t)
    const user = await signInByPassword(node.address, account)
    return { account, cookie: { cookie: user.cookie }, token: await newToken(user, ['read']) }
  }
  const [stays, leaves] = [await hire(), await hire()]
  await node.change(BUILT_PROGRAM)
  await replaceAccount(leaves.account)

  const addresses = [node.address]
  await untilStatus(addresses, leaves.token, 403)
  t.strictSame(await statusEverywhere(addresses, leaves.cookie), [401])
  t.strictSame(await statusEverywhere(addresses, stays.cookie), [200])
  t.strictSame(await statusEverywhere(addresses, stays.token), [200])
})
