import { PATHS } from '../paths.ts'
import { run, type Step, type StepContext, write } from '../step.ts'

const DROP_IN = `# Postgres shuts down on a full disk. This starts it again when there is room.
[Unit]
StartLimitIntervalSec=0

[Service]
Restart=on-failure
RestartSec=10
`

/** Lets systemd restart this server's own Postgres, which the units of the distributions do not. */
export function databaseRestartStep({ answers, origin, server }: StepContext): Step | undefined {
  if (origin.kind === 'join' || answers.database !== 'local') return undefined
  const unit = server.packageManager === 'dnf' ? 'postgresql.service' : 'postgresql@.service'
  return {
    name: 'database-restart',
    title: 'Restarts of the database',
    plan: () => ({
      actions: [
        write(`${PATHS.units}/${unit}.d/10-atelier-setup.conf`, DROP_IN),
        run('systemctl', 'daemon-reload'),
      ],
    }),
  }
}
