import { type PlanInput, run, type Step, type StepContext } from '../step.ts'
import { installTimer } from '../timer.ts'
import { isEncrypted } from './cluster.ts'
import { siteFileStep } from './site-file.ts'

const UNIT = 'atelier-first-server'

const SERVICE = `[Unit]
Description=Check that no other server has replaced Atelier's first one
Wants=network-online.target
After=network-online.target postgresql.service
# After a boot, the node must not act on a database that has been replaced.
Before=atelier.service
ConditionFileIsExecutable=/usr/bin/atelier

[Service]
Type=oneshot
ExecStart=/usr/bin/atelier setup --check-first
TimeoutStartSec=60
# Keeps the start of each minute out of the journal.
LogLevelMax=notice
SyslogLevel=notice

[Install]
WantedBy=multi-user.target
`

/** The units that only the first server runs. */
export const FIRST_SERVER_UNITS = [`${UNIT}.timer`, `${UNIT}.service`, 'atelier-backup.timer']

/** True for a cluster whose database is on one of its nodes. */
export function hasFirstServer(input: PlanInput): boolean {
  return isEncrypted(input) && input.answers.database === 'local'
}

/** Lets the first server keep its site where the other nodes find it, and notice if one of them has replaced it. */
export function firstServerStep(context: StepContext): Step | undefined {
  if (!hasFirstServer(context) || context.origin.kind === 'join') return undefined
  return {
    name: 'first-server',
    title: 'The site for other nodes',
    follows: ['certificate', 'services'],
    // A join prefers the stored accounts, which must not be older than those of the file.
    isDue: siteFileStep(context)?.isDue === true,
    plan: () => ({
      actions: [
        run('atelier', 'setup', '--check-first'),
        ...installTimer(UNIT, SERVICE, 'OnCalendar=minutely\nAccuracySec=5s'),
        run('systemctl', 'enable', `${UNIT}.service`),
      ],
    }),
  }
}
