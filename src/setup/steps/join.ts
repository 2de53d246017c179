import { dirname, join } from 'node:path'
import { clockSentence } from '../../nodes/node-checks.ts'
import { idRange, isInRange } from '../../system/accounts/id-range.ts'
import type { RemoteDatabase } from '../server.ts'
import { hasNodeRun } from '../site.ts'
import { run, type Step, type StepContext } from '../step.ts'
import { findSiteAccounts } from './accounts.ts'
import { findAdmin } from './doctor.ts'

/** The doctor's limit for the clocks of two nodes. */
const MAX_CLOCK_DIFFERENCE_MS = 5000
const MAX_NAMED = 10

/** The doctor's checks that ask the other nodes, and work before this one has started. */
const CHECKS = ['peers-clock', 'peers-accounts', 'shared-home', 'home']

/** Checks the homes, the uids and the clock, before the node starts and takes work. */
export function joinStep(context: StepContext): Step | undefined {
  const { origin, database } = context
  if (origin.kind !== 'join') return undefined
  return {
    name: 'join',
    title: 'Comparison with the other nodes',
    follows: ['secrets', 'configuration'],
    plan() {
      const admin = findAdmin(context)
      const user = admin === undefined ? [] : ['--user', admin]
      // A change reaches the running nodes one after the other, so these differ in their settings and addresses for a while.
      const ofNewNode = hasNodeRun(context.server, context.config)
        ? []
        : ['peers-http', 'peers-alike']
      const isReached = database !== undefined && !('problem' in database)
      return {
        conflicts: [
          ...checkFolders(context),
          ...(isReached
            ? checkCluster(context, database)
            : [
                `Cannot reach the cluster's database: ${database?.problem}. Check that the first server runs, and that its firewall admits this one.`,
              ]),
        ],
        actions: [
          {
            ...run('atelier', 'doctor', ...user, '--only', ...ofNewNode, ...CHECKS),
            advice: 'If the configuration of the cluster has changed, write a new site file.',
          },
        ],
      }
    },
  }
}

function checkFolders({ config, server }: StepContext) {
  const marker = config.launcher.home_marker
  const teams = config.teams.directory
  return [
    marker !== undefined &&
      server.stat(marker) === undefined &&
      `This server does not see ${marker}. Mount the homes of the first server at ${dirname(marker)}.`,
    teams !== undefined &&
      server.stat(teams) === undefined &&
      `This server does not see the team folders. Mount those of the first server at ${teams}.`,
  ]
}

function checkCluster(context: StepContext, database: RemoteDatabase) {
  const { config, server } = context
  const differences = findUidDifferences(context, database)
  const more = differences.length - MAX_NAMED
  return [
    Math.abs(database.clockAheadMs) > MAX_CLOCK_DIFFERENCE_MS &&
      `${clockSentence(database.clockAheadMs)} Synchronize both: timedatectl set-ntp true`,
    !hasNodeRun(server, config) &&
      database.nodes.some(({ name, isOnline }) => isOnline && name === server.hostname) &&
      `The cluster has a node named ${server.hostname} already. Give this server its own name: hostnamectl set-hostname NAME`,
    differences.length > 0 &&
      `Users need the same uid on all nodes: ${differences.slice(0, MAX_NAMED).join('; ')}${more > 0 ? `; and ${more} more` : ''}. If such a user has left, run "atelier user lock NAME" on the first server. Otherwise correct the account here, or write a new site file.`,
  ]
}

/** Compares this server's accounts with the cluster's users, and with the owners of the homes. */
function findUidDifferences(context: StepContext, database: RemoteDatabase): readonly string[] {
  const { answers, config, origin, server } = context
  const range = idRange(config.accounts.uids)
  const admin = origin.site?.admin
  const expected = new Map(
    database.users.flatMap(({ name, uid, isLocked }) => (isLocked ? [] : [[name, uid] as const])),
  )
  // One missing account must not keep a node from its new first server.
  const isMember = hasNodeRun(server, config)
  const brought = new Set(findSiteAccounts(context).map(({ name }) => name))
  for (const name of server.list(answers.homes)) {
    const home = join(answers.homes, name)
    const owner = server.stat(home)?.uid
    if (owner && !expected.has(name) && server.account(name)?.home === home)
      expected.set(name, owner)
  }
  if (admin !== undefined) expected.set(admin.name, admin.uid)
  return [...expected].flatMap(([name, uid]) => {
    const own = server.account(name)?.uid
    const isCreated =
      name === admin?.name || brought.has(name) || (range !== undefined && isInRange(uid, range))
    if (own === uid || (own === undefined && (isCreated || isMember))) return []
    return `${name} has ${uid} in the cluster, but ${own ?? 'no account'} here`
  })
}
