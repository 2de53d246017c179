import { PATHS } from '../paths.ts'
import { run, type Step, type StepContext, write } from '../step.ts'
import { findOwnAddress } from './cluster.ts'
import { psql } from './database.ts'

/** Replaces the rule of an earlier run. Postgres knows the place of its file only once it is installed. */
const SET_RULE = `sed -i -e "\\$a $1 # atelier setup" -e "/ # atelier setup$/d" "$(psql -XAtc "show hba_file")"`

const AFTER_NETWORK = `# Postgres listens on the cluster's network only if that address exists when it starts.
[Unit]
Wants=network-online.target
After=network-online.target
`

/** Lets the cluster's network reach this server's Postgres, and there only Atelier's database. */
export function openDatabaseStep(context: StepContext): Step | undefined {
  const { answers, origin, server } = context
  if (answers.cluster === undefined || answers.database !== 'local' || origin.kind === 'join')
    return undefined
  const { network } = answers.cluster
  return {
    name: 'open-database',
    title: 'The database for other nodes',
    inputs: network,
    plan() {
      const present = server.postgres()?.listenAddresses ?? ['localhost']
      const isOpen = present.includes('*') || present.includes('0.0.0.0')
      const addresses = new Set([...present, findOwnAddress(context)])
      const unit = server.packageManager === 'dnf' ? 'postgresql' : 'postgresql@'
      const rule = `host atelier atelier ${network} scram-sha-256`
      return {
        actions: [
          run('runuser', '-u', 'postgres', '--', 'sh', '-c', SET_RULE, 'sh', rule),
          !isOpen && psql(`ALTER SYSTEM SET listen_addresses = '${[...addresses].join(',')}';\n`),
          !isOpen && write(`${PATHS.units}/${unit}.service.d/atelier.conf`, AFTER_NETWORK),
          !isOpen && run('systemctl', 'daemon-reload'),
          run('systemctl', isOpen ? 'reload' : 'restart', 'postgresql'),
        ],
      }
    },
  }
}
