import { clientRoutes } from '../../../api/sign-in/client.ts'
import type { ApiTokens } from '../../../auth/api-tokens.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { Subject } from '../../subject.ts'

/** The command-line client for the computers of users. */
export function wireClient(
  { version }: OpenedNode,
  { apiTokens }: { readonly apiTokens: ApiTokens },
): Subject {
  return { routes: (api) => clientRoutes(api, { apiTokens, version }) }
}
