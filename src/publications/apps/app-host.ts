import { labelOfHost } from '../../sessions/web-apps/app-address.ts'
import { PUBLICATION_NAME } from '../names.ts'

const SUFFIX = '--app'

/** Returns the first part of the host name of a published app. */
export function appHostOf(id: string): string {
  return id + SUFFIX
}

/** Returns the id of the publication whose app has this host; undefined for all other hosts. */
export function publicationOfHost(
  host: string | undefined,
  domain: string | undefined,
): string | undefined {
  const label = labelOfHost(host, domain) ?? ''
  const id = label.slice(0, -SUFFIX.length)
  // Without a hyphen, the host would be that of a session's web app.
  return label.endsWith(SUFFIX) && id.includes('-') && PUBLICATION_NAME.test(id) ? id : undefined
}
