import { type Team, type TeamStore, desiredStateKey } from '../../../teams/team.ts'
import type { Database } from '../../connect.ts'
import { sendHint } from '../../hints.ts'
import { accessValue } from '../users/access-check.ts'

const HELD = `now() + interval '15 seconds'`

const LIST = `
  select name, repairs, asker::float8, tried, report, is_adopting as "isAdopting",
    asker is not null and copying_repair is not distinct from repairs as "mayCopy", array(
    select jsonb_build_object('name', user_name, 'id', id, 'role', role, 'isAbsent', is_absent)
    from atelier.team_members where team = teams.name order by user_name) as members
  from atelier.teams where name = coalesce($1, name) order by name`

const INSERT = `
  with team as (
    insert into atelier.teams (name, is_adopting) select $1, $3 where atelier.require_access($4)
    on conflict do nothing returning name)
  insert into atelier.team_members (team, user_name, id, role)
  select team.name, member.name, id, role from team, jsonb_to_recordset($2) as member (name text, id bigint, role text)
  returning team`

// A later team with this name must not inherit what this one may read.
const REMOVE = `
  with readers as (update atelier.publications set readers = array_remove(readers, 'team:' || $1) where 'team:' || $1 = any (readers))
  delete from atelier.teams where name = $1`

// The locks keep two owners from removing each other at the same moment.
const OWNERS = `owners as (
  select user_name from atelier.team_members where team = $1 and role = 'owner' and not is_absent
  order by user_name for update)`
const IS_LAST_OWNER = 'array(table owners) = array[$2::text]'

const SET_MEMBER = `
  with ${OWNERS}
  insert into atelier.team_members (team, user_name, id, role) select name, $2, $3, $4 from atelier.teams
  where name = $1 and case when atelier.require_access($5) then $4 = 'owner' or not ${IS_LAST_OWNER} end
  on conflict (team, user_name) do update set id = $3, role = $4, is_absent = false returning team`

const REMOVE_MEMBER = `
  with ${OWNERS}, removed as (delete from atelier.team_members where team = $1 and user_name = $2 and not ${IS_LAST_OWNER})
  select where not ${IS_LAST_OWNER}`

const REQUEST_REPAIR = `
  update atelier.teams set repairs = repairs + 1, asker = $2, copying_repair = case when $3 then repairs + 1 end
  where name = $1`

const SET_ABSENT = `
  update atelier.team_members set is_absent = $4
  where (team, user_name, id) = ($1, $2, $3) and is_absent <> $4 returning team`

const CLAIM = `
  update atelier.teams set held_until = ${HELD} where name = $1 and coalesce(held_until < now(), true) returning name`

// A folder in the middle of an order matches no wish, also not an earlier one that comes back.
const NOTE = `
  update atelier.teams set report = $2, tried = $3, held_until = case when $3::text is null then ${HELD} end,
    asker = case when repairs is distinct from $4 then asker end, is_adopting = is_adopting and $4 is null
  where name = $1`

export function teamStore(database: Pick<Database, 'query'>): TeamStore {
  const changes = async (statement: string, ...values: unknown[]) =>
    (await database.query(statement, values)).length > 0
  const run = async (statement: string, ...values: unknown[]) =>
    void (await database.query(statement, values))
  /** Teams are among the readers of publications. */
  const withReaders = <T>(change: Promise<T>) =>
    change.finally(() => sendHint(database, { kind: 'readers', id: 'team' }))
  return {
    list: (name) => database.query<Team>(LIST, [name]),
    insert: (team, members, isAdopting, origin) =>
      changes(INSERT, team, JSON.stringify(members), isAdopting, accessValue(origin)),
    remove: (team) => withReaders(run(REMOVE, team)),
    setMember: (team, { name, id, role }, origin) =>
      withReaders(changes(SET_MEMBER, team, name, id, role, accessValue(origin))),
    removeMember: (team, name) => withReaders(changes(REMOVE_MEMBER, team, name)),
    setAbsent: (team, { name, id, isAbsent }) =>
      withReaders(changes(SET_ABSENT, team, name, id, isAbsent)),
    requestRepair: (team, asker, mayCopy) => run(REQUEST_REPAIR, team, asker, mayCopy),
    claim: (team) => changes(CLAIM, team),
    note(team, report) {
      const repaired = report.isDone && report.problem === null ? team.repairs : null
      return run(NOTE, team.name, report, report.isDone ? desiredStateKey(team) : null, repaired)
    },
  }
}
