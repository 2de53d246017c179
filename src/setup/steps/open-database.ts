import { PATHS } from '../paths.ts'
import { run, type RunAction, type Step, type StepContext, write } from '../step.ts'
import { findOwnAddress } from './cluster.ts'
import { psql } from './database.ts'

/** Replaces the rule of an earlier run. Postgres knows the place of its file only once it is installed. */
const SET_RULE = `sed -i -e "\\$a $1 # atelier setup" -e "/ # atelier setup$/d" "$(psql -XAtc "show hba_file")"`
const REMOVE_RULE = `sed -i "/ # atelier setup$/d" "$(psql -XAtc "show hba_file")"`

const TLS = {
  ssl: 'on',
  ssl_cert_file: `${PATHS.postgresTls}/server.pem`,
  ssl_key_file: `${PATHS.postgresTls}/server.key`,
}

const AFTER_NETWORK = `# Postgres listens on the cluster's network only if that address exists when it starts.
[Unit]
Wants=network-online.target
After=network-online.target
`

/** Lets the cluster's network reach this server's Postgres with TLS, and there only Atelier's database. */
export function openDatabaseStep(context: StepContext): Step | undefined {
  const { answers, origin, server } = context
  if (answers.cluster === undefined || answers.database !== 'local' || origin.kind === 'join')
    return undefined
  const { network } = answers.cluster
  return {
    name: 'open-database',
    title: 'The database for other nodes',
    inputs: network,
    follows: ['authority'],
    plan() {
      const present = server.postgres()?.listenAddresses ?? ['localhost']
      const address = findOwnAddress(context) ?? ''
      const isOpen = ['*', '0.0.0.0', address].some((host) => present.includes(host))
      const addresses = [...present, address]
      const tls = Object.entries(TLS).map(
        ([key, value]) => `ALTER SYSTEM SET ${key} = '${value}';\n`,
      )
      const unit = server.packageManager === 'dnf' ? 'postgresql' : 'postgresql@'
      const rule = `host atelier atelier ${network} scram-sha-256`
      return {
        actions: [
          run('install', '-d', '-o', 'postgres', '-m', '700', PATHS.postgresTls),
          run('sh', PATHS.renewal, address),
          psql(tls.join('')),
          run('runuser', '-u', 'postgres', '--', 'sh', '-c', SET_RULE, 'sh', rule),
          !isOpen && psql(`ALTER SYSTEM SET listen_addresses = '${addresses.join(',')}';\n`),
          !isOpen && write(`${PATHS.units}/${unit}.service.d/atelier.conf`, AFTER_NETWORK),
          !isOpen && run('systemctl', 'daemon-reload'),
          run('systemctl', isOpen ? 'reload' : 'restart', 'postgresql'),
        ],
      }
    },
  }
}

/** Returns the actions that close Postgres to other nodes again. `addresses` are those at which it keeps listening. */
export function closeDatabase(addresses: readonly string[]): readonly RunAction[] {
  const resets = Object.keys(TLS).map((key) => `ALTER SYSTEM RESET ${key};\n`)
  return [
    run('runuser', '-u', 'postgres', '--', 'sh', '-c', REMOVE_RULE),
    psql(`${resets.join('')}ALTER SYSTEM SET listen_addresses = '${addresses.join(',')}';\n`),
    run('systemctl', 'restart', 'postgresql'),
    run('rm', '-rf', PATHS.postgresTls),
  ]
}
