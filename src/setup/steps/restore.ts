import { hasBegun, run, type Step, type StepContext } from '../step.ts'

/** Loads the backup into the new database. */
export function restoreStep(context: StepContext): Step | undefined {
  const { origin, database, config, server } = context
  if (origin.kind !== 'restore') return undefined
  return {
    name: 'restore',
    title: 'The data of the backup',
    inputs: origin.madeAt,
    plan() {
      // A database on another server may have survived, and is newer than the backup.
      const hasSurvived = database !== undefined && 'hasData' in database && database.hasData
      // A killed run may have loaded a backup already. No node has used it yet.
      const replace = hasBegun(context, 'restore') ? ['--replace'] : []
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
        actions: [!hasSurvived && run('atelier', 'restore', origin.file, ...replace)],
      }
    },
  }
}
