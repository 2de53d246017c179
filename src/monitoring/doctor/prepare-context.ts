import { existsSync } from 'node:fs'
import { type ClusterKey, readClusterKey } from '../../auth/cluster-key.ts'
import { type Config, dataPaths } from '../../config.ts'
import { LauncherClient } from '../../launcher/service/client.ts'
import { Semaphore } from '../../system/semaphore.ts'
import { knownNodeName } from '../../nodes/node-name.ts'
import { connectDatabase, type Database } from '../../database/connect.ts'
import { formatAddress } from '../../supervisor/address.ts'
import { findInstance } from '../../supervisor/instance-file.ts'
import { ownCommand } from '../../system/own-command.ts'
import type { DoctorContext, DoctorOptions, Life } from './doctor-context.ts'
import { CheckSkipped, once } from './check-skipped.ts'
import { DoctorPeers } from './peers/doctor-peers.ts'
import { signedIn } from './sessions/signed-in.ts'

const ANSWER_MS = 5000

/** Prepares an examination without running any check. `caller` is the account to check if there is no other. */
export function prepareContext({
  caller,
  ...options
}: DoctorOptions & { readonly caller: string | undefined }): DoctorContext {
  const { config, log, user } = options
  const { launcherSocket, launcherKey, clusterKey } = dataPaths(config)
  const instance = findInstance(config)
  const address = instance?.address ?? formatAddress(config.server.host, config.server.port)
  const launcher = new LauncherClient({ socket: launcherSocket, keyFile: launcherKey })
  let opened: Promise<Database> | undefined
  let asked: DoctorPeers | undefined
  const connect = once(async () => {
    const source = config.database.url ?? instance?.databaseUrl
    if (source === undefined) {
      throw new CheckSkipped(
        `No database is configured, so "${ownCommand('start')}" uses the built-in one.`,
      )
    }
    opened = connectDatabase({ source, applicationName: 'atelier doctor', log })
    return opened
  })
  const context: DoctorContext = {
    ...options,
    node: knownNodeName(config),
    address,
    user: user ?? config.launcher.user ?? instance?.user ?? caller,
    bringsAll: config.database.url === undefined,
    publicUrl: options.url ?? config.routing.public_url,
    launcher,
    sessionStarts: new Semaphore({ atOnce: 1 }),
    browser: once(() => signedIn(context)),
    connect,
    life: once(() => lifeOf(config, address)),
    database: once(() =>
      connect().catch((error: unknown) => {
        if (error instanceof CheckSkipped) throw error
        throw new CheckSkipped('The database is not available; see the check "database".', {
          cause: error,
        })
      }),
    ),
    clusterKey: once(async () => keyIn(clusterKey, config)),
    peers: once(async () => (asked = await DoctorPeers.of(context))),
    async close() {
      await launcher.close()
      await asked?.close()
      await (await opened?.catch(() => undefined))?.close()
    },
  }
  return context
}

async function lifeOf(config: Config, address: string): Promise<Life> {
  const answers = await fetch(new URL('/health', address), {
    signal: AbortSignal.timeout(ANSWER_MS),
  }).then(
    async (response) => (await response.text()).includes('"status"'),
    () => false,
  )
  if (answers) return 'runs'
  return existsSync(dataPaths(config).installation) ? 'stopped' : 'new'
}

function keyIn(file: string, { node }: Config): ClusterKey {
  // readClusterKey would create a missing key.
  if (!existsSync(file)) throw new CheckSkipped('There is no cluster key yet.')
  try {
    return readClusterKey(file, node.user)
  } catch (error) {
    throw new CheckSkipped('The cluster key is not available; see the check "secrets".', {
      cause: error,
    })
  }
}
