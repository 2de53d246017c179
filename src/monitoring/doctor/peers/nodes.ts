import { isExpected, type NodeRow } from '../../../nodes/cluster-node.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { formatTime } from '../../../system/formats/format-time.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { failed, ok, warning, type Check, type Finding } from '../check.ts'
import { listed } from './doctor-peers.ts'

/** Another node that does not renew its lease. */
export interface AbsentNode extends Pick<NodeRow, 'name' | 'renewedAt' | 'leftAt'> {
  /** True if it still answers requests. */
  readonly answers: boolean
  /** Its sessions that have not ended, without those on external clusters. */
  readonly sessions: number
}

/** Checks that each other node is online, or was shut down. The check "node-answers" covers this node. */
export const nodes: Check = {
  name: 'nodes',
  area: 'cluster',
  looksAt: 'whether the other nodes are online',
  async run({ peers, database }) {
    const { absent, others } = await peers()
    const db = await database()
    const counted = absent.filter(isExpected).map(async (node) => {
      const [row] = await db.query<{ sessions: number }>(
        `select count(*)::int as sessions from atelier.sessions
         where node = $1 and cluster is null and state not in ('Stopped', 'Failed')`,
        [node.name],
      )
      return { ...node, sessions: row?.sessions ?? 0 }
    })
    return judgedNodes(namesOf(others), await Promise.all(counted))
  },
}

/** Returns the finding for the other nodes. A node that was shut down is no failure. */
export function judgedNodes(online: readonly string[], absent: readonly AbsentNode[]): Finding {
  const missing = absent.filter(({ leftAt }) => leftAt === null)
  if (missing.length > 0) {
    const fixes = missing.map((node) =>
      node.answers ? `On ${node.name}, run: ${ownCommand('doctor --only database')}` : fixOf(node),
    )
    return failed(missing.map(describe).join(' '), fixes.join('. '))
  }
  const holding = absent.filter(({ sessions }) => sessions > 0)
  if (holding.length > 0)
    return warning(holding.map(describe).join(' '), holding.map(fixOf).join('. '))
  const down = absent.length === 0 ? '' : ` Shut down: ${listed(namesOf(absent))}.`
  return ok(`Other nodes online: ${listed(online) || 'none'}.${down}`)
}

function describe({ name, leftAt, renewedAt, answers, sessions }: AbsentNode): string {
  if (leftAt === null && answers)
    return `${name} answers, but has not reached the database since ${formatTime(renewedAt)}.`
  const held = sessions === 0 ? '' : ` Users cannot reach its ${formatCount(sessions, 'session')}.`
  return leftAt === null
    ? `${name} does not respond, and was not shut down. It was last seen at ${formatTime(renewedAt)}.${held}`
    : `${name} was shut down at ${formatTime(leftAt)}.${held}`
}

function fixOf({ name, sessions }: AbsentNode): string {
  const recover =
    sessions === 0
      ? ''
      : ` If it is off, "${ownCommand(`node declare-dead ${name}`)}" starts its sessions elsewhere.`
  return `Start ${name} again, and check its network.${recover} If it is gone for good, run: ${ownCommand(`node remove ${name}`)}`
}

function namesOf(all: readonly Pick<NodeRow, 'name'>[]): readonly string[] {
  return all.map(({ name }) => name)
}
