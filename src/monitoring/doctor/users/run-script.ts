import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import type { Account } from '../../../system/accounts/accounts.ts'

const LIMIT_MS = 20_000

/**
 * Runs a shell script with an account and its groups, and returns its output. Throws if it fails or takes longer than
 * 20 s, for example because a file server does not respond.
 */
export function runScript(
  { uid, gid, home }: Account,
  script: string,
  args: readonly string[],
  self: { readonly root: boolean },
): Promise<string> {
  const become = self.root
    ? ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--init-groups', '--']
    : []
  return run([...become, '/bin/sh', '-c', script, 'doctor', ...args], home)
}

/** Runs a shell script with the doctor's own account, and throws like `runScript`. A call of node:fs could hang for ever. */
export function runOwnScript(script: string, args: readonly string[]): Promise<string> {
  return run(['/bin/sh', '-c', script, 'doctor', ...args], '/')
}

async function run([program = '', ...words]: readonly string[], home: string): Promise<string> {
  const running = execa(program, words, {
    env: { PATH: '/usr/local/bin:/usr/bin:/bin', HOME: home, LC_ALL: 'C' },
    extendEnv: false,
    cwd: '/',
    timeout: LIMIT_MS,
    killSignal: 'SIGKILL',
  })
  // A process that waits for a file server cannot be killed.
  const late = delay(LIMIT_MS, undefined, { ref: false }).then(() => {
    throw new Error(`A script in ${home} takes longer than ${LIMIT_MS / 1000} s.`)
  })
  const { stdout } = await Promise.race([running, late])
  return stdout
}
