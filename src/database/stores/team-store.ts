import { type Team, type TeamStore, wishOf } from '../../teams/team.ts'
import type { Database } from '../connect.ts'

const HELD = `now() + interval '15 seconds'`

const LIST = `
  select name, repairs, asker::float8, tried, report, array(
    select jsonb_build_object('name', user_name, 'id', id, 'role', role, 'isAbsent', is_absent)
    from atelier.team_members where team = teams.name order by user_name) as members
  from atelier.teams where name = coalesce($1, name) order by name`

const INSERT = `
  with team as (insert into atelier.teams (name) values ($1) on conflict do nothing returning name)
  insert into atelier.team_members (team, user_name, id, role) select name, $2, $3, $4 from team returning team`

const SET_MEMBER = `
  insert into atelier.team_members (team, user_name, id, role) select name, $2, $3, $4 from atelier.teams where name = $1
  on conflict (team, user_name) do update set id = $3, role = $4, is_absent = false`

const SET_ABSENT = `
  update atelier.team_members set is_absent = $4
  where (team, user_name, id) = ($1, $2, $3) and is_absent <> $4 returning team`

const CLAIM = `
  update atelier.teams set held_until = ${HELD} where name = $1 and coalesce(held_until < now(), true) returning name`

// A folder in the middle of an order matches no wish, also not an earlier one that comes back.
const NOTE = `
  update atelier.teams set report = $2, tried = $3, held_until = case when $3::text is null then ${HELD} end,
    asker = case when repairs is distinct from $4 then asker end
  where name = $1`

export function teamStore(database: Pick<Database, 'query'>): TeamStore {
  const changes = async (statement: string, ...values: unknown[]) =>
    (await database.query(statement, values)).length > 0
  const run = async (statement: string, ...values: unknown[]) =>
    void (await database.query(statement, values))
  return {
    list: (name) => database.query<Team>(LIST, [name]),
    insert: (team, { name, id, role }) => changes(INSERT, team, name, id, role),
    remove: (team) => run('delete from atelier.teams where name = $1', team),
    setMember: (team, { name, id, role }) => run(SET_MEMBER, team, name, id, role),
    removeMember: (team, name) =>
      run('delete from atelier.team_members where team = $1 and user_name = $2', team, name),
    setAbsent: (team, { name, id, isAbsent }) => changes(SET_ABSENT, team, name, id, isAbsent),
    requestRepair: (team, asker) =>
      run(
        'update atelier.teams set repairs = repairs + 1, asker = $2 where name = $1',
        team,
        asker,
      ),
    claim: (team) => changes(CLAIM, team),
    note(team, report) {
      const repaired = report.isDone && report.problem === null ? team.repairs : null
      return run(NOTE, team.name, report, report.isDone ? wishOf(team) : null, repaired)
    },
  }
}
