import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { LauncherClient } from '../../src/launcher/service/client.ts'
import type { Job } from '../../src/launcher/service/job.ts'
import { testAccount } from '../../test/fixtures/hosts/server-account.ts'
import type { Workplace } from '../workplace.ts'
import type { NotedCommand } from './noted-command.ts'

const MAIN = fileURLToPath(new URL('../../src/main.js', import.meta.url))

/** A running `atelier launcher` with the local plugin, in separate processes. */
export interface StartedLauncher {
  readonly client: LauncherClient
  /** Submits the command and returns its job. Throws if the job is not Running. */
  start(command: NotedCommand): Promise<Job>
  stop(): Promise<void>
}

/** Starts a Launcher for the jobs of one account, and waits until it responds. */
export async function startLauncher(workplace: Workplace, user: string): Promise<StartedLauncher> {
  // As root, the Launcher refuses to start without the account of nodes.
  await testAccount()
  const data = workplace.folder('launcher')
  const settings = [`data.directory="${data}"`, `launcher.user="${user}"`]
  const command = ['launcher', ...settings.flatMap((setting) => ['--set', setting])]
  const program = workplace.processes.start([process.execPath, MAIN, ...command])
  const client = new LauncherClient({
    socket: join(data, 'launcher', 'launcher.sock'),
    keyFile: join(data, 'launcher', 'launcher.key'),
    requestLimit: 120_000,
  })
  while (!(await client.list([]).catch(() => undefined))) {
    program.requireRunning()
    await delay(50)
  }
  return {
    client,
    async start({ script }) {
      const place = { user, workingDirectory: '/tmp', environment: {}, tags: [] }
      const spec = { ...place, name: 'bench', exe: '/bin/sh', args: ['-c', script] }
      const job = await client.submit(spec, crypto.randomUUID())
      if (job.status !== 'Running') throw new Error(`a job is ${job.status} ${job.statusMessage}`)
      return job
    },
    async stop() {
      const running = (await client.list([])).filter(({ status }) => status === 'Running')
      // Ignore errors, because a job that was killed earlier may still be ending.
      await Promise.allSettled(running.map(({ id }) => client.control(id, 'kill')))
      await client.close()
      program.child.kill('SIGTERM')
      while (program.child.exitCode === null && program.child.signalCode === null) await delay(50)
      program.stop()
    },
  }
}
