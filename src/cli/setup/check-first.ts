import { type CarryOutDeps, runCommand } from '../../setup/carry-out.ts'
import { findLaterFirst, stepDown } from '../../setup/other-first.ts'
import { PATHS } from '../../setup/paths.ts'
import { findOwnUrl, readDatabase } from '../../setup/read-surroundings.ts'
import { parseRecord } from '../../setup/record.ts'
import type { Server } from '../../setup/server.ts'
import { describeSite, type Site } from '../../setup/site.ts'
import { hasBegun } from '../../setup/step.ts'
import { storeSite } from '../../setup/stored-site.ts'
import { replaceFile } from '../../system/files/replace-file.ts'
import { CommandFailure } from '../failure.ts'

/** On the first server of a cluster, stores its site for the other nodes, or steps down if one of them has replaced it. */
export async function checkFirst(server: Server, deps: CarryOutDeps): Promise<void> {
  const [record, url] = [parseRecord(server.read(PATHS.record)), findOwnUrl(server)]
  const isFirst = record?.origin !== 'join' && record?.answers.database === 'local'
  if (!isFirst || url === undefined || server.stat(PATHS.authorityKey) === undefined) return
  const known = server.read(PATHS.replacedBy)?.toString().trim()
  if (known !== undefined) return yieldTo(known, server, deps)
  // A promotion that has not come that far has no database of its own in use.
  if (!hasBegun({ record }, 'services')) return
  const database = await readDatabase({ url })
  const site = describeSite(server, record.answers, database)
  const successor = await findLaterFirst(site, listOthers(server, site), database.firstSince)
  return successor === undefined ? storeSite(url, site) : yieldTo(successor, server, deps)
}

/** Gives up a promotion before its node starts, if another node has become the first server meanwhile. */
export async function requireNoOtherFirst(
  server: Server,
  site: Site,
  deps: CarryOutDeps,
): Promise<void> {
  const other = await findLaterFirst(site, listOthers(server, site), 0)
  if (other === undefined) return
  await yieldTo(other, server, deps)
  throw new CommandFailure('SETUP_FAILED', `${other} has become the first server meanwhile.`)
}

function listOthers(server: Server, { addresses = [] }: Site): readonly string[] {
  return addresses.filter((address) => !server.addresses.includes(address))
}

async function yieldTo(successor: string, server: Server, deps: CarryOutDeps): Promise<void> {
  replaceFile(PATHS.replacedBy, `${successor}\n`, { mode: 0o644, flush: true })
  if (server.postgres()?.hasDatabase !== true) return
  deps.print(
    `${successor} has replaced this server as the first one, so its node and its database stop.`,
  )
  for (const action of stepDown(Date.now())) await runCommand(action, deps)
  deps.print(`To make this server an ordinary node, run: atelier setup --follow ${successor}`)
}
