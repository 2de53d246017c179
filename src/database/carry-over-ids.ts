import type pg from 'pg'
import {
  compareIds,
  findObstacles,
  memberName,
  type RestoreObstacle,
} from '../auth/accounts/restored-ids.ts'
import type { Assignment } from '../launcher/service/accounts/assignment.ts'

/** What the server on which a restore runs knows about the accounts that Atelier has created. */
export interface ServerIds {
  /** The Launcher's copy of the assignments. */
  readonly ledger: readonly Assignment[]
  /** Returns the uid of each entry in the directory of the homes, by its name. */
  readonly homeOwners: () => Promise<ReadonlyMap<string, number>>
}

/** The assignments of the replaced database. */
export interface LaterIds {
  readonly rows: readonly Assignment[]
  readonly busyUids: ReadonlySet<number>
}

/** The ids of the backup cannot return until an administrator has removed the obstacles. */
export class ConflictingIds extends Error {
  readonly obstacles: readonly RestoreObstacle[]

  constructor(obstacles: readonly RestoreObstacle[]) {
    super('Accounts or groups of this server conflict with the backup.')
    this.obstacles = obstacles
  }
}

/** Reads the assignments of the restored or the replaced database. */
export async function readAssignments(
  client: pg.Client,
  schema: string,
): Promise<readonly Assignment[]> {
  const { rows } = await client.query<Assignment>(
    `select id, group_name is not null as "isGroup", coalesce(user_name, group_name) as name, home, person as owner
     from ${schema}.assignments order by id`,
  )
  return rows
}

/** Returns the accounts of the replaced database whose sessions or jobs have not ended. */
export async function readBusyUids(client: pg.Client): Promise<readonly number[]> {
  const { rows } = await client.query<{ id: number }>(
    `select id from atelier_replaced.assignments where user_name in (
       select user_name from atelier_replaced.sessions where state not in ('Stopped', 'Failed')
       union select user_name from atelier_replaced.jobs where state not in ('Finished', 'Failed', 'Killed', 'Canceled'))`,
  )
  return rows.map(({ id }) => id)
}

/**
 * Adds the later assignments to the restored ones, because accounts and homes are not in the backup. Retires the later id
 * of a name that has two, and returns these names, groups with `@`. Throws ConflictingIds.
 */
export async function mergeIds(
  client: pg.Client,
  { rows, busyUids }: LaterIds,
  server: ServerIds,
): Promise<readonly string[]> {
  // The database comes last, because its rows are newer than their copies.
  const ids = compareIds(await readAssignments(client, 'atelier'), [...server.ledger, ...rows])
  // Other restores must work while the homes are not mounted.
  const needsHomes = ids.replaced.some(({ later }) => !later.isGroup)
  const homeOwners = needsHomes ? await server.homeOwners() : new Map<string, number>()
  const obstacles = findObstacles(ids, { homeOwners, busyUids })
  if (obstacles.length > 0) throw new ConflictingIds(obstacles)
  // First, because a later row may need the name. A retired row also keeps nodes from writing their copy back.
  await client.query(
    `insert into atelier.assignments (id) select unnest($1::integer[])
     on conflict (id) do update set user_name = null, group_name = null, home = null, person = null`,
    [ids.retired],
  )
  await client.query(
    `insert into atelier.assignments (id, user_name, group_name, home, person)
     select id, case when not "isGroup" then name end, case when "isGroup" then name end, home, owner
     from json_to_recordset($1) as later (id integer, "isGroup" boolean, name text, home text, owner text)
     where id <> all ($2::integer[])
     on conflict (id) do update set home = excluded.home, person = excluded.person`,
    [JSON.stringify(rows), ids.retired],
  )
  for (const { restored, later } of ids.replaced) {
    await client.query('update atelier.team_members set id = $3 where user_name = $1 and id = $2', [
      memberName(later),
      later.id,
      restored.id,
    ])
  }
  return [...new Set(ids.replaced.map(({ later }) => memberName(later)))].toSorted()
}
