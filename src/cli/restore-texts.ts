import type { CarriedOver } from '../database/carry-over.ts'
import { formatCount } from '../system/formats/format-count.ts'
import type { LostSecrets } from '../database/stores/credentials/reseal-secrets.ts'

/** Says what a restore has kept of the replaced database, and what the administrator must do again. */
export function carriedOverLines(carried: CarriedOver): readonly string[] {
  const { locked, changedOwner, revokedTokens, signOuts, drained, auditEntries } = carried
  const { pausedSchedules, closedApps, keepsKey } = carried
  const kept = [
    carried.erased &&
      `These users were erased after the backup, and are erased again: ${carried.erased.join(', ')}.`,
    carried.restoredIds &&
      `These accounts and groups had new ids, and get those of the backup when the nodes start: ${carried.restoredIds.join(', ')}. Then run "atelier doctor --only accounts" on each node.`,
    locked?.length && `These users stay locked: ${locked.join(', ')}.`,
    revokedTokens && `Revoked again: ${formatCount(revokedTokens, 'API token')}.`,
    pausedSchedules &&
      `Paused, because they were removed, paused or changed after the backup: ${formatCount(pausedSchedules, 'schedule')}.`,
    closedApps &&
      `Web apps stay closed as they were last in ${formatCount(closedApps, 'session')}.`,
    keepsKey &&
      'The cluster key was changed after the backup, so the old key was not restored. Every node needs the current one.',
    drained?.length && `These nodes stay drained: ${drained.join(', ')}.`,
    auditEntries && `Newer entries that stay in the audit log: ${auditEntries}.`,
    changedOwner?.length &&
      `These names were released, rebound or renamed after the backup: ${changedOwner.join(', ')}. Release or rebind them again. After a rename, release the old name with --data-to and the new name. Their sign-ins and tokens have ended, and their schedules are paused.`,
  ].filter((line) => typeof line === 'string')
  // Without `changedOwner`, the replaced database does not go back to the backup, and may lack any change.
  if (![locked, changedOwner, revokedTokens, signOuts, drained].includes(null)) return kept
  return [
    ...kept,
    'The replaced database does not tell all that changed after the backup. Repeat later locks, releases, erasures, revocations of tokens and drains. Ask users to check their schedules, shared web apps and webhook secrets.',
    'Sign-ins that ended after the backup are valid again. To end all sign-ins, change the cluster key (docs/administrators/keys.md).',
  ]
}

/** Names what is lost with an earlier cluster key. */
export function lostSecretLines(lost: LostSecrets | undefined): readonly string[] {
  const { secrets = [], schedules = [] } = lost ?? {}
  return [
    secrets.length &&
      `These secrets are lost without their cluster key: ${secrets.join(', ')}. Sessions and jobs that need them do not start until they are set again or deleted.`,
    schedules.length &&
      `These schedules are paused, because their values are lost: ${schedules.join(', ')}.`,
  ].filter((line) => typeof line === 'string')
}
