import { isMultiUser } from '../../../config/session-users.ts'
import { PostgresUserStore } from '../../../database/stores/users/user-store.ts'
import { parsePasswd } from '../../../system/accounts/accounts.ts'
import {
  closingMode,
  HOME_RIGHTS_FORMAT,
  parseHomeRights,
} from '../../../system/accounts/open-home.ts'
import { shellQuote } from '../../../system/shell-quote.ts'
import { type Check, ok, skipped, warning } from '../check.ts'
import { requireLocalHomes } from './local-homes.ts'
import { runOwnScript } from './run-script.ts'

const MAX_NAMED = 20
const READ_ACCOUNTS = 'getent passwd -- "$@" || :'
/** Prints the rights and the path of each existing home. */
const READ_RIGHTS = `stat -L --printf '${HOME_RIGHTS_FORMAT}\\t%n\\n' -- "$@" 2>/dev/null || :`

/** Finds the users of Atelier whose homes other accounts can enter. */
export const openHomes: Check = {
  name: 'open-homes',
  area: 'users',
  looksAt: "whether users can read each other's homes",
  dependsOn: ['home-marker', 'home'],
  isFor: isMultiUser,
  async run({ config, database, user }) {
    requireLocalHomes(config)
    const users = await database()
      .then((opened) => new PostgresUserStore({ database: opened }).list())
      .catch(() => [])
    const names = [...new Set(users.map(({ name }) => name).concat(user ?? []))]
    if (names.length === 0) return skipped('No user is known yet: use --user NAME.')
    const open = await findOpenHomes(names).catch(() => undefined)
    if (open === undefined) return skipped('The name service or the homes do not respond in time.')
    if (open.length === 0) return ok("The users' homes are closed to other accounts.")
    const homes = open.slice(0, MAX_NAMED).map(({ home }) => home)
    const more = open.length > MAX_NAMED ? ` and ${open.length - MAX_NAMED} more` : ''
    const mode = open.some((each) => each.mode === 'go=') ? 'go=' : 'o='
    return warning(
      `Other accounts can read the work in ${homes.join(', ')}${more}.`,
      `Their owners can choose "Make private" on the page Files. Or run: chmod ${mode} ${homes.map(shellQuote).join(' ')}`,
    )
  },
}

async function findOpenHomes(names: readonly string[]) {
  const entries = (await runOwnScript(READ_ACCOUNTS, names)).split('\n')
  const accounts = entries.flatMap((entry) => parsePasswd(entry) ?? [])
  const homes = accounts.map(({ home }) => home)
  const lines = (await runOwnScript(READ_RIGHTS, homes)).split('\n').map((line) => line.split('\t'))
  const rightsByHome = new Map(lines.map(([rights = '', home]) => [home, parseHomeRights(rights)]))
  return accounts.flatMap((account) => {
    const rights = rightsByHome.get(account.home)
    const mode = rights && closingMode(rights, account)
    return mode === undefined ? [] : [{ home: account.home, mode }]
  })
}
