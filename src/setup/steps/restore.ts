import { hasBegun, run, type Step, type StepContext } from '../step.ts'

/** Loads the backup into the new database. */
export function restoreStep(context: StepContext): Step | undefined {
  const { origin, config, server } = context
  if (origin.kind !== 'restore') return undefined
  return {
    name: 'restore',
    title: 'The data of the backup',
    inputs: origin.madeAt,
    plan() {
      // A killed run may have loaded a backup already. No node has used it yet.
      const replace = hasBegun(context, 'restore') || origin.isPromotion ? ['--replace'] : []
      const marker = config.launcher.home_marker
      return {
        conflicts: [
          hasBegun(context, 'services') &&
            'This server runs with another backup already. To replace its data, use "atelier restore".',
          origin.site !== undefined &&
            marker !== undefined &&
            server.stat(marker) === undefined &&
            `${marker} is missing. Mount or restore the homes first. If they are lost, create that file.`,
        ],
        actions: [
          origin.isPromotion && run('systemctl', 'stop', 'atelier.socket', 'atelier.service'),
          (origin.isPromotion || !hasSurvived(context)) &&
            run('atelier', 'restore', origin.file, ...replace),
        ],
      }
    },
  }
}

/** True if the database is newer than the backup: it is on another server, or was left here by a removal. */
function hasSurvived(context: StepContext): boolean {
  const { answers, database, server } = context
  if (answers.database === 'given')
    return database !== undefined && 'hasData' in database && database.hasData
  return server.postgres()?.hasData === true && !hasBegun(context, 'restore')
}
