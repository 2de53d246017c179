import { PATHS } from '../paths.ts'
import { run, type Step, type StepContext, write } from '../step.ts'
import { installTimer } from '../timer.ts'
import { hasFirstServer } from './first-server.ts'

const SERVICE = `[Unit]
Description=Backup of Atelier's database, key and configuration
After=postgresql.service
ConditionFileIsExecutable=/usr/bin/atelier

[Service]
Type=oneshot
ExecStart=/usr/bin/atelier backup ${PATHS.backups} --keep 14
`

const TIMER = `[Unit]
Description=Daily backup of Atelier

[Timer]
OnCalendar=*-*-* 03:00
# Makes up for a backup that was missed while the server was off.
Persistent=true

[Install]
WantedBy=timers.target
`

const RECENT = `[Unit]
Description=Backup with which this node can become Atelier's first server
After=atelier.service
ConditionFileIsExecutable=/usr/bin/atelier

[Service]
Type=oneshot
ExecStart=/usr/bin/atelier backup ${PATHS.recentBackups} --keep 4
`

/** Schedules a daily backup. */
export function backupsStep({ origin }: StepContext): Step | undefined {
  if (origin.kind === 'join') return undefined
  return {
    name: 'backups',
    title: 'A daily backup',
    plan: () => ({
      actions: [
        write(`${PATHS.units}/atelier-backup.service`, SERVICE),
        write(`${PATHS.units}/atelier-backup.timer`, TIMER),
        run('systemctl', 'daemon-reload'),
        run('systemctl', 'enable', '--now', 'atelier-backup.timer'),
      ],
    }),
  }
}

/** Lets each node keep its own backups, because the first server may be lost with its database. */
export function recentBackupsStep(context: StepContext): Step | undefined {
  if (!hasFirstServer(context)) return undefined
  return {
    name: 'recent-backups',
    title: 'A backup on this node, twice an hour',
    plan: () => ({
      actions: [
        ...installTimer(
          'atelier-recent-backup',
          RECENT,
          'OnCalendar=*:0/30\nRandomizedDelaySec=10min\nPersistent=true',
        ),
      ],
    }),
  }
}

/** Makes a backup after each change, because an earlier one would bring back another site. */
export function newBackupStep(context: StepContext): Step | undefined {
  const directories = [
    ...(context.origin.kind === 'join' ? [] : [PATHS.backups]),
    ...(hasFirstServer(context) ? [PATHS.recentBackups] : []),
  ]
  return {
    name: 'new-backup',
    title: 'A new backup',
    follows: ['accounts', 'certificate', 'services', 'backups', 'recent-backups'],
    plan: () => ({
      actions: directories.flatMap((directory) => [
        run('install', '-d', '-m', '700', directory),
        run('atelier', 'backup', directory),
      ]),
    }),
  }
}
