import { SealedText } from '../../../auth/sealed-text.ts'
import { Tickets } from '../../../credentials/kerberos/tickets.ts'
import { keptStore } from '../../../database/stores/credentials/credential-stores.ts'
import type { OpenedNode } from '../../joined-cluster.ts'

/** Kerberos tickets, which a sign-in with a password brings, and which sessions and jobs get as credentials. */
export function wireKerberos({ live, clusterKey, database, log }: OpenedNode) {
  const tickets = new Tickets({
    store: keptStore(database),
    seal: new SealedText({ clusterKey, purpose: 'Kerberos tickets' }),
    named: () =>
      Object.entries(live.config.credentials).find(([, { kind }]) => kind === 'kerberos')?.[0],
    log,
  })
  return { tickets, tasks: [tickets] }
}
