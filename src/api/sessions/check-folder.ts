import { setTimeout as delay } from 'node:timers/promises'
import { asAtelierError } from '../../errors.ts'
import type { ClusterOptions } from '../../launcher/cluster-options.ts'
import type { ExternalClusters } from '../../launcher/external-clusters.ts'
import type { Profiles } from '../../placement/grants.ts'
import { folderResponse } from '../files/file-json.ts'
import type { FileServers } from '../files/file-servers.ts'

/** A slow home must not prevent the start. The session then warns of a missing folder itself. */
const TIMEOUT_MS = 5000
const ONE_ENTRY = {
  offset: 0,
  limit: 1,
  sort: 'name',
  descending: false,
  hidden: false,
  filter: '',
}

export interface FolderCheckDeps {
  readonly fileServers: Pick<FileServers, 'requestOnce' | 'leaveIfUnused'>
  readonly profiles: Pick<Profiles, 'list'>
  readonly externalClusters: Pick<ExternalClusters, 'standard' | 'has'>
}

interface FolderChoice {
  readonly folder: string | null
  readonly profile: string | null
  readonly cluster: string | null
  readonly options: ClusterOptions | null
}

/** Throws FOLDER_NOT_FOUND or FOLDER_CLOSED if a new session could not open its folder. */
export async function checkFolder(
  user: string,
  choice: FolderChoice,
  deps: FolderCheckDeps,
): Promise<void> {
  if (choice.folder === null || (await hasOtherFiles(user, choice, deps))) return
  const request = { operation: 'list', ask: { ...ONE_ENTRY, path: choice.folder } }
  const list = () => deps.fileServers.requestOnce(user, folderResponse, request)
  const listing = list().catch(async (error: unknown) => {
    if (asAtelierError(error).code !== 'FOLDER_CLOSED') throw error
    // A running file server lacks the groups that its user has joined since its start.
    await deps.fileServers.leaveIfUnused(user, 0)
    return list()
  })
  try {
    await Promise.race([listing, delay(TIMEOUT_MS, undefined, { ref: false })])
  } catch (error) {
    if (['FOLDER_NOT_FOUND', 'FOLDER_CLOSED'].includes(asAtelierError(error).code)) throw error
  }
}

/** Other clusters and images may have folders that the file server cannot see. */
async function hasOtherFiles(
  user: string,
  choice: FolderChoice,
  { profiles, externalClusters }: FolderCheckDeps,
): Promise<boolean> {
  const offered = await profiles.list(user)
  const profile =
    choice.profile === null ? offered[0] : offered.find(({ name }) => name === choice.profile)
  if ((choice.options?.image ?? profile?.options?.image) != null) return true
  return externalClusters.has(choice.cluster ?? profile?.cluster ?? externalClusters.standard)
}
