import { execa } from 'execa'
import type { Config } from '../config.ts'
import { ensureNodeAccount } from '../system/accounts/node-account.ts'
import { programFiles } from '../system/program-files.ts'
import { copyProgram } from './program-copy.ts'
import type { StartContext } from './start-context.ts'

/** The program and environment for a node that root starts. */
export interface NodeIdentity {
  /** The program's entry file, at a place that the node's account can read. */
  readonly script: string
  readonly environment: Readonly<Record<string, string>>
}

/** An account without any groups. Files that it can read are readable for the account of every session. */
const ANYBODY = ['--reuid=65534', '--regid=65534', '--clear-groups']

/**
 * Creates the nodes' account if necessary, and returns a program that this account and all sessions can read. If ours
 * is not readable, for example in /root, this copies it to the data directory. Returns undefined without root, because
 * the node then runs as our own account.
 */
export async function nodeIdentity(
  { root, script, print }: StartContext,
  config: Config,
): Promise<NodeIdentity | undefined> {
  if (!root) return undefined
  const account = await ensureNodeAccount(config)
  const { name, home } = account
  const environment = { HOME: home, USER: name, LOGNAME: name }
  const files = programFiles(script)
  const own = [`--reuid=${account.uid}`, `--regid=${account.gid}`, '--init-groups']
  if ((await canRead(own, files)) && (await canRead(ANYBODY, files))) return { script, environment }
  const copy = await copyProgram({
    script,
    data: config.data.directory,
    onCopy: () => {
      print(
        `Copying Atelier to ${config.data.directory}, because ${name} and sessions cannot read ${script} …`,
      )
    },
  })
  return { script: copy, environment }
}

async function canRead(become: readonly string[], files: readonly string[]): Promise<boolean> {
  const look = 'for file; do [ -r "$file" ] || exit 1; done'
  const { failed } = await execa('setpriv', [...become, '--', 'sh', '-c', look, 'sh', ...files], {
    cwd: '/',
    reject: false,
    timeout: 30_000,
  })
  return !failed
}
