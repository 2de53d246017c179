import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Writable } from 'node:stream'
import { sendSignal } from '../system/send-signal.ts'
import type { Script } from './protocol.ts'

/**
 * Runs a shell script and writes what it prints to `output`, which it ends. If `output` closes first, all processes of the
 * script are killed.
 */
export async function runScript(
  { script, environment }: Script,
  { inherited, output }: { readonly inherited: NodeJS.ProcessEnv; readonly output: Writable },
): Promise<void> {
  // The shell enters the home, because a home that hangs would block `spawn`, and with it the whole server.
  const child = spawn('/bin/sh', ['-c', `cd 2>/dev/null\n${script}`], {
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
    env: { ...inherited, ...environment },
  })
  await once(child, 'spawn')
  const end = (): void => {
    if (child.pid !== undefined) sendSignal(-child.pid, 'SIGKILL')
  }
  if (output.destroyed) end()
  output.once('close', end)
  // Background processes would keep the output open.
  child.once('exit', end)
  child.stdout.pipe(output)
}
