import { NODE_ACCOUNT } from '../paths.ts'
import { hasNodeRun } from '../site.ts'
import { run, type Step, type StepContext } from '../step.ts'

/** Below accounts.uids, and above the ids that useradd chooses, so that it is free on further servers too. */
const SHARED_ID = 69_998

/** Gives the node's account the id that its files on shared storage have. The package chooses another one on each server. */
export function nodeAccountStep({ config, server, origin }: StepContext): Step | undefined {
  const { directory } = config.teams
  if (directory === undefined && !config.jobs.shared) return undefined
  return {
    name: 'node-account',
    title: "The node's account",
    plan() {
      const present = server.account(NODE_ACCOUNT)
      const isUsed = hasNodeRun(server, config)
      if (isUsed && origin.site === undefined) return {}
      // Root owns a new mount point.
      const owner = (directory === undefined ? undefined : server.stat(directory)?.uid) || undefined
      const own = owner ?? SHARED_ID
      const { uid, gid } = origin.site?.nodeAccount ?? { uid: own, gid: own }
      const [holder, group] = [server.account(uid), server.group(gid)]
      const isChanged = present?.uid !== uid
      const need = `The account ${NODE_ACCOUNT} needs the uid ${uid}, because it owns shared files.`
      return {
        conflicts: [
          isChanged &&
            holder &&
            `${need} That uid belongs to ${holder.name}. Give that account another one.`,
          isChanged &&
            isUsed &&
            `${need} It has files with its present uid, so change both by hand.`,
        ],
        actions: [
          isChanged && group === undefined && run('groupmod', '--gid', `${gid}`, NODE_ACCOUNT),
          isChanged && run('usermod', '--uid', `${uid}`, NODE_ACCOUNT),
        ],
      }
    },
  }
}
