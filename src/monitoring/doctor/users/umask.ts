import { type Check, type Finding, ok, skipped, warning } from '../check.ts'
import { accountLookedAt } from './checked-account.ts'
import { requireLocalHomes } from './local-homes.ts'
import { runOwnScript } from './run-script.ts'

/** Startup files may print text before the umask. */
const LAST_LINE_OCTAL = /(?:^|\n)([0-7]{1,4})$/

/** Compares `launcher.umask` with the umask of a real login. */
export const umask: Check = {
  name: 'umask',
  area: 'users',
  looksAt: 'whether launcher.umask is as strict as a login',
  dependsOn: ['home'],
  isFor: (config) => config.launcher.umask !== undefined,
  async run(context) {
    const { umask: configured } = context.config.launcher
    if (configured === undefined) {
      return skipped(
        "launcher.umask is not set, so jobs get the stricter of 0022 and their login's.",
      )
    }
    requireLocalHomes(context.config)
    const { name } = await accountLookedAt(context)
    if (!context.account.root) return skipped(`Only root can log in as ${name}.`)
    const script = 'su --login --command umask -- "$1" </dev/null'
    const login = LAST_LINE_OCTAL.exec(await runOwnScript(script, [name]).catch(() => ''))?.[1]
    if (login === undefined) return skipped(`"su --login ${name}" prints no umask.`)
    return compareUmasks({ name, login, configured })
  },
}

/** Warns if the configured umask permits anything that the login's umask forbids. Both are in octal. */
function compareUmasks(umasks: {
  readonly name: string
  readonly login: string
  readonly configured: string
}): Finding {
  const { name, login, configured } = umasks
  const facts = `launcher.umask is ${configured}, and a login of ${name} has ${login.padStart(4, '0')}`
  if ((Number.parseInt(login, 8) & ~Number.parseInt(configured, 8)) === 0) return ok(`${facts}.`)
  return warning(
    `${facts}. So sessions and jobs create files that are more open than those of a login.`,
    "Remove launcher.umask, so that each user gets the login's umask, and restart the Launcher.",
  )
}
