// Schedules, links and trust name a team by its path, so a deleted team leaves a record that reserves the name. It is a
// file, because environments/trust.sh reads its first line, and because it must outlast a lost database.
import * as fs from 'node:fs'
import { join } from 'node:path'
import type { TeamWork } from '../../launcher/service/team-folders.ts'
import { exists } from './folder-owner.ts'
import { replaceFile } from '../../system/files/replace-file.ts'

type Request = Pick<TeamWork, 'directory' | 'name' | 'requester'>

const recordOf = ({ directory, name }: Request) => join(directory, `.deleted-${name}`)

/** Records when a team is deleted, and by which user. */
export function recordDeletion(request: Request): void {
  const text = `${new Date().toISOString()}\n${request.requester ?? ''}\n`
  replaceFile(recordOf(request), text, { mode: 0o644 })
}

/** Throws if another user has deleted a team with this name. */
export function requireUnreserved(request: Request): void {
  if (!exists(recordOf(request))) return
  if (fs.readFileSync(recordOf(request), 'utf8').split('\n')[1] === request.requester) return
  throw new Error(
    `A deleted team had the name ${request.name}, and schedules may still use its path. Choose another name.`,
  )
}
