import type { PublicationJson } from '../../api/publications/publication-json.ts'
import type { ApiClient } from '../client/api-client.ts'
import { browserAddress } from '../client/browser-address.ts'
import type { LocalOptions } from '../client/local-server.ts'
import type { CliContext } from '../context.ts'

/** Returns the address that the owner gives to readers. */
export function publicUrl(
  context: CliContext,
  client: ApiClient,
  options: LocalOptions,
  { url, link }: PublicationJson,
): string {
  return link ?? new URL(url, browserAddress(context, options) ?? client.address).href
}
