import { nanoid } from 'nanoid'
import { z } from 'zod'
import { failed, ok, type Check, type Finding } from '../check.ts'
import { accountLookedAt } from '../users/checked-account.ts'
import { requireLocalHomes } from '../users/local-homes.ts'
import { runScript } from '../users/run-script.ts'
import { listed, type PeerResponse } from './doctor-peers.ts'

const homeBody = z.object({ seen: z.string() })

const MAKE = 'mkdir "$1/$2" && cd "$1/$2" && : >lock'
const LOOK = 'cd "$1/$2" && echo seen-*'
const REMOVE = 'cd "$1" && rm -rf "./$2"'

/** Creates a file in a home directory, and lets every other node check it as that user. */
export const sharedHome: Check = {
  name: 'shared-home',
  area: 'cluster',
  looksAt: 'whether all nodes share the home directory, with locks and renames',
  dependsOn: ['user', 'home', 'home-marker', 'peers-accounts', 'cluster-key'],
  async run(context) {
    requireLocalHomes(context.config)
    const asked = await context.peers()
    const account = await accountLookedAt(context)
    const args = [account.home, `.atelier-doctor-${nanoid().replaceAll('_', '-')}`]
    await runScript(account, MAKE, args, context.account)
    try {
      const path = `/homes/${encodeURIComponent(account.name)}/${args[1]}`
      const reported = await asked.requestAll(path, (answer) => homeBody.parse(answer).seen)
      const renamed = await runScript(account, LOOK, args, context.account)
      return judgedViews(account.home, reported, renamed.split(/\s+/), asked.covered)
    } finally {
      await runScript(account, REMOVE, args, context.account)
    }
  },
}

/** Evaluates the answers of the other nodes. `renamed` are the files they renamed, as this server sees them. */
function judgedViews(
  home: string,
  reported: readonly PeerResponse<string>[],
  renamed: readonly string[],
  covered: string,
): Finding {
  const those = (isMeant: (each: PeerResponse<string>) => boolean) =>
    reported.filter(isMeant).map(({ peer }) => peer.name)
  const apart = those(({ answer }) => answer === 'apart')
  const unlocked = those(({ answer }) => answer === 'no-locks')
  const silent = those(({ answer }) => answer === undefined)
  const late = those(
    ({ peer, answer }) => answer === 'shared' && !renamed.includes(`seen-${peer.name}`),
  )
  if (apart.length > 0) {
    return failed(
      `${home} is a different directory on ${listed(apart)}, so users would not find their files there.`,
      'Mount the same home directories on all nodes, and set launcher.home_marker to a file on that file system.',
    )
  }
  if (unlocked.length > 0) {
    return failed(
      `${listed(unlocked)} could create a file in ${home} that this server had already created (O_EXCL).`,
      'Mount the home directories with NFS version 4, or another file system that supports O_EXCL between servers.',
    )
  }
  if (late.length > 0) {
    return failed(
      `This server does not see files in ${home} that ${listed(late)} renamed.`,
      'Mount the home directories without long caches (NFS: not nocto, actimeo below 10).',
    )
  }
  if (silent.length > 0) {
    return failed(
      `${listed(silent)} cannot access ${home}.`,
      'Check that the home directories are mounted there, and run atelier doctor on that server.',
    )
  }
  return ok(`All ${covered} share ${home}, with working locks and renames.`)
}
