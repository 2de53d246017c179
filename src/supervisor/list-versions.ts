import { execa } from 'execa'
import { findAccount, SESSION_ACCOUNT } from '../system/accounts/accounts.ts'
import type { Config } from '../config.ts'
import { versionJson, versionLines } from '../environments/language-version.ts'
import { createLog } from '../log.ts'
import { configuredIdes } from '../ides/ides.ts'
import { versionPaths } from '../ides/version-paths.ts'
import { versionsScript } from '../environments/versions-script.ts'

/** The PATH with which a session starts. */
const JOB_PATH = '/usr/local/bin:/usr/bin:/bin'

export interface VersionContext {
  readonly config: Config
  readonly root: boolean
  /** The account that runs the command. */
  readonly self: string
  readonly sudoUser: string | undefined
  readonly json: boolean
}

/**
 * Searches for versions of Python and R with the account that sessions run as. Returns them as lines, or as the JSON of
 * `GET /api/v1/versions`. Throws an Error if the account does not exist.
 */
export async function listVersions(context: VersionContext): Promise<string> {
  const versions = await configuredIdes(
    context.config,
    createLog('silent', 'versions'),
  ).readVersions(await scan(context))
  if (context.json) return JSON.stringify({ items: versions.map(versionJson) }, null, 2)
  return versionLines(versions)
}

async function scan({ config, root, self, sudoUser }: VersionContext): Promise<string> {
  const named = config.launcher.user ?? (sudoUser === 'root' ? undefined : sudoUser)
  const name = root ? (named ?? SESSION_ACCOUNT) : self
  const account = await findAccount(name)
  if (account === undefined) {
    throw new Error(
      `The account ${name} does not exist yet. Atelier creates it at its first start.`,
    )
  }
  const { uid, gid, home, shell } = account
  const become = root ? ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--init-groups', '--'] : []
  const script = versionsScript(versionPaths(config))
  // If there is no account to switch to, env(1) just runs the command.
  const { stdout } = await execa(
    'env',
    // A login shell, like in a session, because the profile may extend PATH.
    [...become, '/bin/bash', '-l', '-c', 'exec /bin/sh -c "$1"', 'sh', script],
    {
      cwd: '/',
      stdin: 'ignore',
      stderr: 'ignore',
      extendEnv: false,
      env: {
        HOME: home,
        USER: name,
        LOGNAME: name,
        SHELL: shell,
        LANG: 'C.UTF-8',
        PATH: JOB_PATH,
      },
    },
  )
  return stdout
}
