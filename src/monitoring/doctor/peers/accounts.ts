import { z } from 'zod'
import { findAccount } from '../../../system/accounts/accounts.ts'
import { failed, ok, skipped, warning, type Check } from '../check.ts'
import type { DoctorPeers } from './doctor-peers.ts'

const FIX =
  'Give accounts the same uid on all nodes, ideally with a shared name service (LDAP, SSSD).'

/** Each user costs a request to each node. The check "accounts" covers those that Atelier creates. */
const RECENT_USERS = `
  select user_name as name from atelier.users
  where uid > 0 and locked_at is null and not exists (select from atelier.assignments where user_name = users.user_name)
  order by signed_in_at desc nulls last limit 20`

const accountBody = z.object({ account: z.object({ uid: z.int() }).nullable() })

/**
 * Checks that accounts have the same uid on all nodes, because files on shared home directories belong to a uid, not to
 * a name.
 */
export const accounts: Check = {
  name: 'peers-accounts',
  area: 'cluster',
  looksAt: 'whether accounts have the same uid on all nodes',
  async run({ peers, user, config, database }) {
    const asked = await peers()
    // Job output on shared storage belongs to the nodes' account.
    const names = [user, config.jobs.shared ? config.node.user : undefined].filter(
      (name) => name !== undefined,
    )
    if (names.length === 0) return skipped('No account to check: use --user NAME.')
    for (const name of names) {
      const difference = await differenceOf(asked, name)
      if (difference === undefined) continue
      return failed(`${name} ${difference}.`, FIX)
    }
    const differences = []
    for (const { name } of await (await database()).query<{ name: string }>(RECENT_USERS)) {
      const difference = await differenceOf(asked, name)
      if (difference !== undefined) differences.push(`${name} ${difference}.`)
    }
    if (differences.length > 0) return warning(differences.join(' '), FIX)
    return ok(`${names.join(' and ')}: the same uid on all ${asked.covered}.`)
  },
}

async function differenceOf(asked: DoctorPeers, name: string): Promise<string | undefined> {
  const own = (await findAccount(name))?.uid
  const reported = await asked.requestAll(`/accounts/${encodeURIComponent(name)}`, (answer) =>
    accountBody.parse(answer),
  )
  const other = reported.find(({ answer }) => answer !== undefined && answer.account?.uid !== own)
  if (other === undefined) return undefined
  const words = (uid: number | undefined) =>
    uid === undefined ? 'is unknown' : `has the uid ${uid}`
  return `${words(own)} here, and ${words(other.answer?.account?.uid)} on ${other.peer.name}`
}
