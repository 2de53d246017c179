import type { ClusterKey } from '../src/auth/cluster-key.ts'
import { SignInCookie } from '../src/auth/credentials.ts'
import { SignIns } from '../src/auth/sign-ins.ts'
import { SignOuts } from '../src/auth/sign-outs.ts'
import { AccountCache } from '../src/auth/account-access.ts'

const DAY_MS = 86_400_000

/** Creates the sign-in checks of a node for a single user, without a database. */
export function benchSignIns(clusterKey: ClusterKey, onlyUser: string): SignIns {
  const none = { insert: async () => {}, find: async () => undefined, list: async () => [] }
  const rules = { onlyUser, requiredGroups: [], adminGroup: undefined, minimumUid: 1000 }
  return new SignIns({
    cookie: new SignInCookie({ clusterKey }),
    signOuts: new SignOuts({ store: none, onSignedOut: () => {} }),
    accounts: new AccountCache({
      lookUp: async () => undefined,
      rules: () => rules,
      grace: () => 0,
      log: console,
    }),
    lifetimes: () => ({ idle: 3 * DAY_MS, absolute: 30 * DAY_MS }),
    proxiedUser: () => ({ kind: 'none' }),
  })
}
