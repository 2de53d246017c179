import t from 'tap'
import { teamJson } from '../../src/api/teams/team-json.ts'
import { type Entry, entryStep } from '../../src/teams/folder/entry-step.ts'
import { HardLinks } from '../../src/teams/folder/hard-links.ts'
import {
  type Member,
  toOrder,
  roleIn,
  stateOf,
  type Team,
  desiredStateKey,
} from '../../src/teams/team.ts'

const member = (name: string, role: Member['role'], isAbsent = false) => ({
  name,
  id: 7,
  role,
  isAbsent,
})
const teamOf = (...members: Member[]): Team => ({
  name: 'a',
  members,
  repairs: 0,
  asker: null,
  mayCopy: false,
  isAdopting: false,
  tried: null,
  report: null,
})

t.test("a user's own role wins, then the highest of the groups", async (t) => {
  const team = teamOf(member('ann', 'reader'), member('@a', 'reader'), member('@b', 'editor'))
  t.equal(roleIn(team, 'ann', ['b']), 'reader')
  t.equal(roleIn(team, 'bob', ['a', 'b']), 'editor')
  t.equal(roleIn(team, 'a', ['ann']), null)
})

t.test('a member whose account is gone has no role and no entry', async (t) => {
  const team = teamOf(member('ann', 'owner', true), member('@lab', 'reader'))
  t.equal(roleIn(team, 'ann', []), null)
  t.strictSame(toOrder(team).grants, [{ isGroup: true, id: 7, canWrite: false }])
  t.strictSame(toOrder(team).absent, [{ isGroup: false, id: 7, canWrite: true }])
  t.match(teamJson('/', { team, role: null }).note, 'This team has no owner.')
})

t.test('a folder is ready until its access changes or a repair is requested', async (t) => {
  const ready = {
    ...teamOf(member('ann', 'editor')),
    tried: desiredStateKey(teamOf(member('ann', 'owner'))),
  }
  t.equal(stateOf(ready), 'ready')
  t.equal(stateOf({ ...ready, repairs: 1 }), 'changing')
  t.equal(stateOf({ ...ready, members: [member('ann', 'reader')] }), 'changing')
  const counts = { checked: 0, left: 0, taken: 0, examples: [], unchanged: [], fingerprints: {} }
  const report = { ...counts, isDone: true, problem: 'EIO' }
  t.equal(stateOf({ ...ready, report }), 'failed')
})

t.test('the files of system accounts and of missing accounts keep their owner', async (t) => {
  const usual = { isFolder: false, mode: 0o660, isAskers: false, isCurrent: false }
  const stepOf = (owner: Entry['owner']) => entryStep({ ...usual, isBornInTeam: true, owner })
  t.strictSame(
    [stepOf('system'), stepOf('unknown'), stepOf('stranger')],
    ['system', 'share', 'take'],
  )
})

t.test('a name that is renamed ahead of the walk does not count as a second link', async (t) => {
  const found = { ino: 1, nlink: 2, ctimeMs: 1, mtimeMs: 1, isFile: () => true }
  const isComplete = (later: object) => {
    const links = new HardLinks()
    links.isLastName({ found, below: '/a' })
    return links.isLastName({ found: { ...found, ...later }, below: '/b' })
  }
  t.strictSame([{}, { ctimeMs: 2, mtimeMs: 2 }, { ctimeMs: 2 }].map(isComplete), [
    true,
    true,
    false,
  ])
})
