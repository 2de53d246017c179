import { documentRoutes } from '../../api/document.ts'
import { signInFailures } from '../../api/sign-in/failure-limits.ts'
import { meRoutes } from '../../api/sign-in/me.ts'
import { passwordRoutes } from '../../api/sign-in/sign-in-password.ts'
import { proxiedRoutes } from '../../api/sign-in/sign-in-proxied.ts'
import { samlRoutes } from '../../api/sign-in/sign-in-saml.ts'
import { signInRoutes } from '../../api/sign-in/sign-in.ts'
import { signOutRoutes } from '../../api/sign-in/sign-out.ts'
import { siteRoutes } from '../../api/site/site.ts'
import type { Tickets } from '../../credentials/kerberos/tickets.ts'
import { homeOf } from '../build-homes.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

type Parts = Shared<
  'signInServices' | 'signInLinks' | 'terms' | 'launcher' | 'apiForwarder' | 'audit'
> & { readonly tickets: Tickets }

/** Signing in and out, and what a signed-in user first asks about the site. */
export function wireSignIn(
  { live, node, version, log }: OpenedNode,
  { signInServices, signInLinks, terms, launcher, apiForwarder, audit, tickets }: Parts,
): Subject {
  const { signIns, cookie, accounts, arrivals, ways, openId, openIdSignOut, saml } = signInServices
  const { clientOf, isSecure, isFromPeer, proxiedUser, wrongSecrets } = signInServices
  const perMinute = () => live.config.api.sign_ins_per_minute
  const { failures, accountFailures } = signInFailures({ perMinute, clientOf, wrongSecrets, log })
  return {
    routes(api) {
      documentRoutes(api, { version, cookie })
      signInRoutes(api, {
        signInLinks,
        openId,
        openIdSignOut,
        signIns,
        failures,
        audit,
        arrivals,
        ways,
        isSecure,
        clientOf,
        log,
      })
      passwordRoutes(api, {
        launcher,
        tickets,
        node,
        apiForwarder,
        isFromPeer,
        failures,
        accountFailures,
        arrivals,
        ways,
        isSecure,
        clientOf,
        log,
      })
      proxiedRoutes(api, { proxiedUser, arrivals, ways, isSecure, clientOf, log })
      samlRoutes(api, { saml, signIns, failures, arrivals, ways, isSecure, clientOf, log })
      signOutRoutes(api, { signIns, isSecure, clientOf, audit })
      meRoutes(api, { host: node, live, version, ways, accounts, homeOf })
      siteRoutes(api, { live, terms, audit, clientOf })
    },
    tasks: signInServices.tasks,
  }
}
