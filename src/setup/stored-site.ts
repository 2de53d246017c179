import { ClusterKey } from '../auth/cluster-key.ts'
import { SealedText } from '../auth/sealed-text.ts'
import { tryJson } from '../system/fallbacks.ts'
import { PATHS } from './paths.ts'
import { withDatabase } from './read-surroundings.ts'
import { parseSiteDescription, type Site } from './site.ts'

// The first server keeps its site in the database, where the other nodes find it without a copied file.

/** Root applies the site, and it has hashes of passwords. So its key is one that the node's account cannot read. */
function sealOf({ authority }: Site): SealedText {
  if (authority === undefined) throw new Error(`The configuration does not use ${PATHS.authority}.`)
  return new SealedText({ clusterKey: new ClusterKey(Buffer.from(authority.key)), purpose: 'site' })
}

/** Stores the site in the database at `url`, unless it is there already. */
export function storeSite(url: string, site: Site): Promise<void> {
  const [seal, text] = [sealOf(site), JSON.stringify(site)]
  return withDatabase({ url }, async (database) => {
    const [row] = await database.query<{ sealed: string }>('select sealed from atelier.site')
    if (row !== undefined && (await seal.open(row.sealed)) === text) return
    await database.query(
      'insert into atelier.site (sealed) values ($1) on conflict (is_only) do update set sealed = $1',
      [await seal.seal(text)],
    )
  })
}

/** Returns the site that the first server has stored, with the keys of an earlier one. Throws an Error if there is none. */
export async function readStoredSite(earlier: Site, url = earlier.databaseUrl): Promise<Site> {
  const seal = sealOf(earlier)
  return withDatabase({ url, authority: earlier.authority?.certificate }, async (database) => {
    const [row] = await database.query<{ sealed: string }>('select sealed from atelier.site')
    const text = row && (await seal.open(row.sealed))
    if (text !== undefined) return parseSiteDescription(tryJson(text), 'The database')
    throw new Error(
      'The database has no site for this node. Run "atelier setup" on the first server, or join with a new site file.',
    )
  })
}
