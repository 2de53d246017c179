import type { LocalAccount } from './local-accounts.ts'
import { hash, type SyncedAccount } from './record.ts'
import { run, type RunAction } from './step.ts'

/** The options of chage for the fields of /etc/shadow between the hash and the expiry. */
const AGING = ['--lastday', '--mindays', '--maxdays', '--warndays', '--inactive']
/** The fields of an account that useradd has just created. */
const NEW_SHADOW = ['!', '', '', '', '', '', '']

/** An account as this server has it, and as setup has last set it. */
interface OwnAccount {
  readonly shadow: readonly string[] | undefined
  readonly shell: string | undefined
  readonly groups: readonly string[]
  readonly synced: SyncedAccount | undefined
}

/**
 * Returns the commands that give an account the site's groups, expiry and password. They undo no restriction that the
 * administrator has made on this server. Without `needsPassword`, only a password that exists here is replaced.
 */
export function syncAccount(site: LocalAccount, own: OwnAccount, needsPassword: boolean) {
  const { name, uid } = site
  const { synced, shadow = NEW_SHADOW } = own
  const [[sitePassword = '', ...siteAging], [ownPassword = '', ...ownAging]] = [site.shadow, shadow]
  const [siteExpiry = '', ownExpiry = ''] = [siteAging.pop(), ownAging.splice(AGING.length)[0]]
  const groups = site.groups.map((group) => group.name)

  const hasPassword = ownPassword.includes('$')
  const isChangedHere = hasPassword && synced !== undefined && synced.password !== hash(ownPassword)
  const setsPassword = (needsPassword || hasPassword) && !isChangedHere
  const expiry = ownExpiry !== '' && ownExpiry !== (synced?.expiry ?? '') ? ownExpiry : siteExpiry
  const input = `${name}:${sitePassword}\n`
  const actions: readonly (RunAction | false)[] = [
    ...groups
      .filter((group) => !own.groups.includes(group) && !synced?.groups.includes(group))
      .map((group) => run('gpasswd', '--add', name, group)),
    ...own.groups
      .filter((group) => !groups.includes(group))
      .map((group) => run('gpasswd', '--delete', name, group)),
    setsPassword &&
      sitePassword !== ownPassword && {
        ...run('chpasswd', '--encrypted'),
        input,
        secret: input.trimEnd(),
      },
    setsPassword &&
      (sitePassword !== ownPassword || siteAging.join() !== ownAging.join()) &&
      run('chage', ...AGING.flatMap((option, index) => [option, siteAging[index] || '-1']), name),
    expiry !== ownExpiry && run('chage', '--expiredate', expiry || '-1', name),
    (own.shell ?? site.shell) !== site.shell &&
      !/nologin|false/.test(own.shell ?? '') &&
      run('usermod', '--shell', site.shell, name),
  ]
  const password = setsPassword ? hash(sitePassword) : (synced?.password ?? hash(ownPassword))
  return { actions, synced: { uid, password, expiry: siteExpiry, groups } }
}
