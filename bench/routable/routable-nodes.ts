import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connectDatabase, type Database } from '../../src/database/connect.ts'
import { EmbeddedPostgres } from '../../src/database/embedded/embedded.ts'
import { migrate } from '../../src/database/migrate.ts'
import type { LocalConnection } from '../../src/database/embedded/await-server.ts'
import { testAccount } from '../../test/fixtures/hosts/server-account.ts'
import { silent } from '../../test/fixtures/silent-log.ts'
import { until } from '../../test/fixtures/until.ts'
import type { Program } from '../processes.ts'
import type { Workplace } from '../workplace.ts'
import type { Order, RoutableArguments, Written } from './routable-messages.ts'

/** The database of this benchmark and its nodes. */
export interface RoutableStage {
  readonly database: Database
  readonly connection: LocalConnection
  stop(): Promise<void>
}

/** Starts a separate Postgres server with the Atelier schema. */
export async function startStage(workplace: Workplace): Promise<RoutableStage> {
  // The database account needs access to this folder.
  chmodSync(workplace.directory, 0o755)
  const directory = join(workplace.folder('routable'), 'postgres')
  const server = new EmbeddedPostgres({ directory, log: silent, account: await testAccount() })
  const { connection } = await server.start()
  const database = await connectDatabase({
    source: connection,
    applicationName: 'bench',
    log: silent,
  })
  await migrate({ database, log: silent })
  return {
    database,
    connection,
    async stop() {
      await database.close()
      await server.stop()
    },
  }
}

/** Starts a process of this benchmark, and waits until it is ready. */
export async function startNode(
  workplace: Workplace,
  script: 'observer' | 'writer',
  options: RoutableArguments,
): Promise<Program> {
  const file = fileURLToPath(new URL(`./${script}-process.js`, import.meta.url))
  const command = [process.execPath, file, JSON.stringify(options)] as const
  const program = workplace.processes.start(command, { ipc: true })
  await program.message()
  return program
}

/** Sends an order to a writer, and waits until it is complete. Throws if the writer ends first. */
export async function order(writer: Program, what: Order): Promise<Written> {
  let written: Written | undefined
  writer.child.once('message', (message: Written) => (written = message))
  writer.child.send(what)
  return until(() => (writer.requireRunning(), written), 300_000, 'a writer')
}
