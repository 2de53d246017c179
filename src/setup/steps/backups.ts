import { PATHS } from '../paths.ts'
import { run, type Step, type StepContext, write } from '../step.ts'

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

/** Schedules a daily backup, and makes the first one. */
export function backupsStep({ origin, server }: StepContext): Step | undefined {
  if (origin.kind === 'join') return undefined
  return {
    name: 'backups',
    title: 'A daily backup',
    plan: () => ({
      actions: [
        server.stat(PATHS.backups) === undefined &&
          run('install', '-d', '-m', '700', PATHS.backups),
        write(`${PATHS.units}/atelier-backup.service`, SERVICE),
        write(`${PATHS.units}/atelier-backup.timer`, TIMER),
        run('systemctl', 'daemon-reload'),
        run('systemctl', 'enable', '--now', 'atelier-backup.timer'),
        {
          ...run('systemctl', 'start', 'atelier-backup.service'),
          advice: 'To see the reason, run: journalctl -u atelier-backup',
        },
      ],
    }),
  }
}
