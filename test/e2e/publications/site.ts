import type { Test } from 'tap'
import { SignInLinks } from '../../../src/database/stores/auth/sign-in-links.ts'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'

/** Starts two nodes with an owner, a member of a group, and an administrator who is no reader. */
export async function startSite(t: Test, settings: object = {}) {
  const [group, administrators] = [`readers-${process.pid}`, `admins-${process.pid}`]
  const accounts = {
    owner: await makeAccount(t),
    member: await makeAccount(t, { groups: [group] }),
    administrator: await makeAccount(t, { groups: [administrators] }),
  }
  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      ides: { directory: await placePlainIde(await dataDirectory(t)) },
      auth: { method: 'pam', admin_group: administrators },
      ...settings,
    },
  })
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  const signInAs = async ({ name }: { name: string }) =>
    signIn(
      `${first.address}/sign-in#${await new SignInLinks({ database: cluster.db }).create(name, 600_000)}`,
    )
  const [owner, member, administrator] = [
    await signInAs(accounts.owner),
    await signInAs(accounts.member),
    await signInAs(accounts.administrator),
  ]
  return { cluster, first, second, group: `@${group}`, accounts, owner, member, administrator }
}
