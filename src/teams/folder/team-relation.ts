import { spawnSync } from 'node:child_process'
import type { TeamWork } from '../../launcher/service/team-folders.ts'
import type { TeamRelation } from './entry-step.ts'

/** Asks the name service what the account with this uid is to a team. As in the kernel, its own entry wins over groups. */
export function findTeamRelation(
  uid: number,
  { grants, absent, minimumUid }: Pick<TeamWork, 'grants' | 'absent' | 'minimumUid'>,
): TeamRelation {
  const own = grants.find(({ isGroup, id }) => !isGroup && id === uid)
  if (own !== undefined) return own.canWrite ? 'editor' : 'reader'
  if (uid === 0 || uid < minimumUid) return 'system'
  // The members of a missing group cannot be told from strangers.
  if (absent.some(({ isGroup, id }) => isGroup || id === uid)) return 'unknown'
  const groups = grants.filter(({ isGroup }) => isGroup)
  // id(1) omits the groups of a directory that does not answer, and still succeeds.
  const groupsExist = () =>
    groups.length === 0 ||
    spawnSync('getent', ['group', ...groups.map(({ id }) => String(id))], { stdio: 'ignore' })
      .status === 0
  if (!groupsExist()) return 'unknown'
  const { status, stdout } = spawnSync('id', ['-G', String(uid)], { encoding: 'utf8' })
  if (status !== 0 || !groupsExist()) return 'unknown'
  const gids = new Set(stdout.split(' ').map(Number))
  const held = groups.filter(({ id }) => gids.has(id))
  if (held.length === 0) return 'stranger'
  return held.some(({ canWrite }) => canWrite) ? 'editor' : 'reader'
}
