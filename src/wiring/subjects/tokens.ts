import { tokenRoutes } from '../../api/sign-in/tokens.ts'
import type { Shared } from '../shared-services.ts'
import type { Subject } from '../subject.ts'

/** API tokens. */
export function wireTokens({ apiTokens }: Shared<'apiTokens'>): Subject {
  return { routes: (api) => tokenRoutes(api, { apiTokens }) }
}
