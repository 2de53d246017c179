import { readDatabase } from './read-surroundings.ts'
import { type Site, withDatabaseHost } from './site.ts'
import { run, type RunAction } from './step.ts'
import { psql } from './steps/database.ts'
import { FIRST_SERVER_UNITS } from './steps/first-server.ts'
import { NGINX_LINKS, NGINX_PLAIN_SITES } from './steps/nginx.ts'

/** Returns the address of a server that has a database of this site which was created after `since`. */
export async function findLaterFirst(
  site: Site,
  addresses: readonly string[],
  since: number,
): Promise<string | undefined> {
  const databases = await Promise.all(
    addresses.map((address) =>
      readDatabase({ url: withDatabaseHost(site.databaseUrl, address) }).then(
        // Until a node uses it, the database may be that of a promotion which was given up.
        ({ firstSince, nodes }) =>
          nodes.some(({ isOnline }) => isOnline) ? [{ address, firstSince }] : [],
        () => [],
      ),
    ),
  )
  const [latest] = databases.flat().toSorted((a, b) => b.firstSince - a.firstSince)
  return latest !== undefined && latest.firstSince > since ? latest.address : undefined
}

/** Returns the actions with which a first server gives up its role. Its database stays under another name, and its sessions keep running. */
export function stepDown(now: number): readonly RunAction[] {
  const name = `atelier_replaced_${new Date(now).toISOString().replaceAll(/\D/g, '').slice(0, 14)}`
  return [
    run('systemctl', 'disable', '--now', 'atelier.socket', 'atelier.service'),
    psql(`ALTER DATABASE atelier ALLOW_CONNECTIONS false;
SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname = 'atelier' \\gset
ALTER DATABASE atelier RENAME TO ${name};
ALTER DATABASE ${name} ALLOW_CONNECTIONS true;
`),
    // The site would accept the passwords that this server had.
    run('rm', '-f', ...NGINX_LINKS, ...NGINX_PLAIN_SITES),
    { ...run('systemctl', 'try-reload-or-restart', 'nginx'), mayFail: true },
    { ...run('systemctl', 'disable', ...FIRST_SERVER_UNITS), mayFail: true },
    {
      ...run('systemctl', 'stop', ...FIRST_SERVER_UNITS.filter((unit) => unit.endsWith('.timer'))),
      mayFail: true,
    },
  ]
}
