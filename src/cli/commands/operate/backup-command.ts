import { statSync } from 'node:fs'
import { Argument, Command } from 'commander'
import { errorMessage } from '../../../errors.ts'
import { PATHS } from '../../../setup/paths.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { formatTime } from '../../../system/formats/format-time.ts'
import { createLog } from '../../../log.ts'
import type { BackupContext } from '../../../supervisor/backup.ts'
import { configFile, withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { parseCount } from '../../options/parse-count.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { print } from '../../print.ts'
import { carriedOverLines, lostSecretLines } from '../../restore-texts.ts'

type Options = ConfigOptions & JsonOption

export function backupCommand(context: CliContext): Command {
  return describe(withJson(withConfig(new Command('backup'))), {
    summary: 'back up the database and the cluster key',
    description:
      'Writes a snapshot of the database (built-in, or database.url) and the cluster key to a new file that only you can read. Atelier may be running. The file contains the key to all sessions, so protect it like a password. On a server that "atelier setup" has made, it also contains the configuration and its secrets. It does not contain home directories, IDEs or job output.',
    examples: [
      [
        'atelier backup /var/backups',
        'creates a file in that directory, with the time in its name',
      ],
      ['atelier backup /var/backups/atelier --keep 14', 'also deletes all but the newest 14'],
      ['atelier backup before-upgrade.backup.gz', 'creates a file with this name'],
    ],
  })
    .addArgument(new Argument('[target]', 'a directory, or a new file').default('.'))
    .option(
      '--keep <count>',
      'afterwards delete older backups in the directory, beyond this number',
      parseCount,
    )
    .action(async (target: string, options: Options & { readonly keep?: number }) => {
      const { backUp, removeOldBackups } = await import('../../../supervisor/backup.ts')
      const { keep } = options
      if (keep !== undefined && !statSync(target, { throwIfNoEntry: false })?.isDirectory())
        throw new CommandFailure('USAGE', `--keep needs a directory, but ${target} is none.`)
      const site = await findSite(context, options)
      const report = await backUp(backupContext(context, options), target, site)
      const removed = keep === undefined ? [] : await removeOldBackups(target, keep)
      const text = [
        `${report.file}  ${formatCount(report.rows, 'row')}, ${report.bytes} bytes, readable only by you`,
        ...removed.map((file) => `Deleted ${file}`),
      ].join('\n')
      print(context, options, { text, json: { ...report, removed } })
    })
}

/** Returns what "atelier setup --restore" needs. The data is worth a backup even without it. */
async function findSite(context: CliContext, options: Options): Promise<unknown> {
  if (configFile(context, options) !== PATHS.config || options.set !== undefined) return undefined
  const { readOwnSite } = await import('../../setup/run-setup.ts')
  try {
    return await readOwnSite(context)
  } catch (error) {
    context.stderr.write(`The backup lacks the configuration: ${errorMessage(error)}\n`)
    return undefined
  }
}

export function restoreCommand(context: CliContext): Command {
  return describe(withJson(withConfig(new Command('restore'))), {
    summary: 'restore the database and the cluster key from a backup',
    description:
      'Restores a file of "atelier backup", including files of older versions, to the built-in database or to database.url, whose account must own the database. It also restores the cluster key, unless the replaced database shows that the key was changed since. Stop all nodes first. Their sessions keep running, and nodes find them again. If the restore fails, the database stays unchanged.',
    examples: [
      ['atelier restore /var/backups/atelier.backup.gz', 'into an unused database'],
      [
        'atelier restore before-upgrade.backup.gz --replace',
        'replaces the current data, but keeps locks, revocations, drains and the audit log',
      ],
    ],
  })
    .argument('<file>', 'a file created by "atelier backup"')
    .option('--replace', 'discard the current sessions and cluster key')
    .action(async (file: string, options: Options & { readonly replace?: boolean }) => {
      const { restore } = await import('../../../supervisor/restore.ts')
      const report = await restore(backupContext(context, options), file, options.replace === true)
      const text = [
        `Restored ${report.rows} rows from the backup of ${formatTime(report.madeAt)}. Start Atelier again.`,
        ...carriedOverLines(report.carriedOver),
        ...lostSecretLines(report.lost),
      ].join('\n')
      print(context, options, { text, json: report })
    })
}

function backupContext(context: CliContext, options: Options): BackupContext {
  const config = readConfig(context, options)
  const log = createLog('silent', 'backup')
  return { config, log, root: context.account.root, version: context.version }
}
