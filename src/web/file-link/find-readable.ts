import type { TeamJson } from '../../api/teams/team-json.ts'
import { type Api, ApiError } from '../api/api.ts'
import type { Items } from '../api/session-view.ts'
import { contentAddress } from '../files/page/addresses.ts'
import { type FileLink, type LinkTarget, listTargets } from './file-link.ts'

export interface ReadableTargets {
  readonly home: string
  readonly targets: readonly [LinkTarget, ...LinkTarget[]]
}

/** Returns the paths of a link's file that the user can read. If there is none, throws the problem with the named path. */
export async function findReadable(api: Api, link: FileLink): Promise<ReadableTargets> {
  const [{ path: home }, teams] = await Promise.all([
    api.request<{ path: string }>('GET', '/me/home'),
    api.request<Items<TeamJson>>('GET', '/teams'),
  ])
  const checks = await Promise.allSettled(
    listTargets(link, home, teams.items).map((target) => requireReadable(api, target)),
  )
  const [first, ...others] = checks.flatMap((check) => ('value' in check ? [check.value] : []))
  if (first === undefined) throw checks.find((check) => 'reason' in check)?.reason
  return { home, targets: [first, ...others] }
}

async function requireReadable(api: Api, target: LinkTarget): Promise<LinkTarget> {
  const query = new URLSearchParams({ path: target.path }).toString()
  try {
    await api.request('GET', `/files?${query}&limit=1`)
  } catch (error) {
    if (!(error instanceof ApiError && error.code === 'FOLDER_NOT_FOUND')) throw error
    // A range after the end opens the file, and adds no download to the audit log.
    await api.readPart(contentAddress(target.path), { from: 2 ** 52, most: 1 })
  }
  return target
}
