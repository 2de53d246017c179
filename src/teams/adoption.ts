import { AtelierError } from '../errors.ts'
import type { TeamReport } from '../launcher/service/team-folders.ts'
import { toGrant, type Member } from './team.ts'
import type { TeamDeps } from './team-parts.ts'

/** Proxies usually end a request after a minute. */
const PREVIEW_MS = 45_000

/** What the adoption of a group's folder would do. Unless the report is done, it covers only the first entries. */
export interface AdoptionPlan {
  /** The new owner, and the folder's group, so that its users keep their access and their files. */
  readonly members: readonly Member[]
  readonly report: TeamReport
}

/** Examines the folder of a group, and changes nothing. Without `withFiles`, it finds only the members. Throws TEAM_FOLDER. */
export async function planAdoption(
  { order, identify }: Pick<TeamDeps, 'order' | 'identify'>,
  { name, owner, withFiles }: { name: string; owner: Member; withFiles: boolean },
): Promise<AdoptionPlan> {
  const signal = AbortSignal.timeout(PREVIEW_MS)
  const grants = [toGrant(owner)]
  let report: TeamReport | undefined
  try {
    for await (report of order({ operation: 'preview', name, grants, isAdopting: true }, signal)) {
      if (!withFiles) break
    }
  } catch (error) {
    if (!signal.aborted) throw error
  }
  if (report?.group === undefined || report.problem !== null) {
    const message = report?.problem ?? 'The directory of team folders does not respond.'
    throw new AtelierError('TEAM_FOLDER', message)
  }
  const { id, canWrite } = report.group
  const group = await identify(`@${id}`)
  if (group === undefined)
    throw new AtelierError('TEAM_FOLDER', `The folder has the gid ${id}, which no group has.`)
  const role = canWrite ? 'editor' : 'reader'
  return { members: [owner, { ...group, role, isAbsent: false }], report }
}
