import { z } from 'zod'
import { ABSOLUTE_PATH, absolutePath, KEY_FACTS } from '../key-facts.ts'
import { LIMITS_NAME } from './limits-table.ts'
import { HIGHEST_ID, idRange, LOWEST_ID } from '../../system/accounts/id-range.ts'

/** `[accounts]`: Linux accounts that Atelier creates. */
export const accountsTable = z
  .strictObject({
    uids: z
      .stringFormat('id-range', (text) => idRange(text) !== undefined)
      .optional()
      .register(KEY_FACTS, {
        description:
          'The ids for the accounts and groups that Atelier creates on all nodes. Users of an identity provider or a proxy get an account at their first sign-in, and others with "atelier user add". Nothing else may use these ids.',
        otherwise: 'none: Atelier assigns no accounts',
        example: '70000-99999',
        right: `a range between ${LOWEST_ID} and ${HIGHEST_ID}, such as "70000-99999"`,
      }),
    homes: absolutePath.default('/home').register(KEY_FACTS, {
      description: 'The directory in which new accounts get their homes. All nodes must share it.',
      right: ABSOLUTE_PATH,
    }),
    groups: z.array(z.string().min(1).max(255)).default([]).register(KEY_FACTS, {
      description:
        'The groups of the identity provider that become Linux groups, for example for team folders. Atelier never uses a group that exists already.',
      right: 'a list of names of groups, such as ["stat201"]',
      reloadable: true,
    }),
    existing: z.array(z.string().regex(LIMITS_NAME)).default([]).register(KEY_FACTS, {
      description:
        'With accounts.uids, the accounts of the system that a new user with the same name may use: all ("*"), those in a Linux group ("@" and the name), or single accounts.',
      right: 'a list of "*", "@" and the name of a group, or the name of an account',
      reloadable: true,
    }),
  })
  .prefault({})

interface AccountSettings {
  readonly accounts: z.output<typeof accountsTable>
  readonly auth: { readonly method: string; readonly openid_accounts: readonly string[] }
  readonly launcher: { readonly account_program?: string | undefined; readonly minimum_uid: number }
}

/** Returns why `accounts.uids` does not fit the other settings, or undefined. */
export function uidsMistake({ accounts, auth, launcher }: AccountSettings): string | undefined {
  const range = idRange(accounts.uids)
  if (range === undefined) {
    return accounts.groups.length > 0 ? 'is missing; accounts.groups needs it' : undefined
  }
  if (auth.method === 'link') {
    return 'cannot be set with auth.method = "link". It needs "pam", "openid", "saml" or "proxied"'
  }
  if (launcher.account_program !== undefined) {
    return 'cannot be set with launcher.account_program, because both create accounts. Remove one of them'
  }
  if (auth.openid_accounts.join() !== 'system') return 'needs auth.openid_accounts = ["system"]'
  return range.first < launcher.minimum_uid
    ? 'must not begin below launcher.minimum_uid'
    : undefined
}
