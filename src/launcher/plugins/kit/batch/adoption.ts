import type { z } from 'zod'
import { parsePasswd } from '../../../../system/accounts/accounts.ts'
import { tryJson } from '../../../../system/fallbacks.ts'
import { PluginError } from '../../../service/plugin-error.ts'
import type { Account } from '../batch-system.ts'
import type { AccountCommands } from './commands.ts'
import { CANCELED, type FolderState } from './folder-state.ts'
import { SilentFolder } from './folders.ts'
import { fitsKey, parseUid } from './job-id.ts'
import { type BatchDeps, searchId } from './deps.ts'
import { type BatchRecord, LOST, batchRecord } from './record.ts'

type AdoptionDeps = Pick<BatchDeps, 'system' | 'accounts' | 'folders' | 'log'> & {
  readonly commands: AccountCommands
}

/**
 * Returns the record of a job that another Launcher has submitted, from the job's folder. Returns undefined if there is no such
 * job or its submission was abandoned. Throws if that is unknown, because a node would give up a job that is not found.
 */
export async function findRecord(deps: AdoptionDeps, id: string): Promise<BatchRecord | undefined> {
  const account = await ownerOf(deps, id)
  if (account === undefined) return undefined
  const path = deps.folders.pathOf(account, id)
  const folder = await deps.folders.inspect({ account, folder: path })
  if (folder === undefined) throw new SilentFolder(path)
  if (folder.attempt === undefined && !folder.hasBegun) return undefined
  const job = adoptedRecord({ id, folder: path }, account, folder)
  const batchId = folder.attempt === CANCELED ? LOST : (job.batchId ?? (await searchId(deps, job)))
  return batchId === undefined ? undefined : { ...job, batchId }
}

async function ownerOf(deps: AdoptionDeps, id: string): Promise<Account | undefined> {
  const uid = parseUid(id)
  if (uid === undefined) return undefined
  const { stdout } = await deps.commands.run(['getent', 'passwd', String(uid)])
  const name = parsePasswd(stdout)?.name
  if (name === undefined) return undefined
  const account = await deps.accounts.find(name).catch((error: unknown) => {
    if (!(error instanceof PluginError)) throw error
    return undefined
  })
  return account?.uid === uid ? account : undefined
}

/** The description of a job in its folder. The user may have changed it, which only concerns jobs of this user. */
const description = batchRecord
  .pick({
    name: true,
    tags: true,
    resourceProfile: true,
    resourceLimits: true,
    details: true,
    runs: true,
    submissionTime: true,
    stdout: true,
    stderr: true,
  })
  .partial()

export function describeJob(record: BatchRecord): string {
  return JSON.stringify(description.parse(record))
}

/** Returns the record of a job by what its folder says. */
export function adoptedRecord(
  { id, folder }: Pick<BatchRecord, 'id' | 'folder'>,
  { name: user, uid, gid, home }: Account,
  state: FolderState,
): BatchRecord {
  const now = new Date().toISOString()
  const described = parseDescription(state.description)
  // Nodes trust the key, so the description of another job must not pass for that of this one.
  const isOwnDescription = fitsKey(id, { user, tags: described.tags ?? [] })
  return batchRecord.parse({
    name: '',
    tags: [],
    resourceProfile: 'custom',
    resourceLimits: [],
    details: {},
    submissionTime: now,
    stdout: `${folder}/stdout`,
    stderr: `${folder}/stderr`,
    ...(isOwnDescription && described),
    id,
    user,
    uid,
    gid,
    home,
    folder,
    batchId: state.batchId ?? null,
    attempt: state.attempt ?? 'recalled',
    isOwn: false,
    status: state.hasBegun ? 'Running' : 'Pending',
    statusMessage: '',
    exitCode: null,
    pid: null,
    host: '',
    lastUpdateTime: now,
    killRequested: false,
  })
}

function parseDescription(text: string): z.infer<typeof description> {
  const { data } = description.safeParse(tryJson(text))
  return data ?? {}
}
