import { join } from 'node:path'
import t, { type Test } from 'tap'
import { fakeApi } from '../fixtures/fake-api.ts'
import { runWith } from '../fixtures/run.ts'

const user = (name: string, lastActiveAt: string | null) => ({
  name,
  lastActiveAt,
  access: 'admitted',
  refusal: null,
  role: 'user',
  uid: 1000,
  issuer: null,
  subject: null,
  signedInAt: null,
  accessEndsAt: null,
  lock: null,
  counts: { sessions: 0, jobs: 0, tokens: 0, schedules: 0 },
})
const USERS = [
  user('ann', '2020-01-01T00:00:00Z'),
  user('bob', new Date().toISOString()),
  user('cyd', null),
]
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  staff: ['ann', 'bob'],
  guests: ['cyd'],
}

/** Runs `atelier user` against a server with the three users. `list` is the text of the file for `--list`. */
async function runUser(t: Test, args: readonly string[], list?: string) {
  const api = await fakeApi(t, (line) => {
    const group = /[?&]group=(\w+)/.exec(line)?.[1]
    const items = USERS.filter(({ name }) => group === undefined || GROUPS[group]?.includes(name))
    return [200, { items, next: null, group }]
  })
  const flags = list === undefined ? [] : ['--list', join(t.testdir({ list }), 'list')]
  return { ...(await runWith(api.environment, 'user', ...args, ...flags)), requests: api.asked }
}

const CASES: [title: string, flags: string[], list: string | undefined, selected: string[]][] = [
  ['no option selects all users', [], undefined, ['ann', 'bob', 'cyd']],
  ['a list selects its known users', [], 'cyd\nzoe\nann\n', ['ann', 'cyd']],
  ['a list without any known name selects no user', [], 'zoe\nyan\n', []],
  ['a list without any known name selects no member of a group', ['--group', 'staff'], 'zoe\n', []],
  ['an empty list selects no user', [], '', []],
  ['a list with only a header selects no user', [], 'username\n', []],
  ['a group selects its members', ['--group', 'staff'], undefined, ['ann', 'bob']],
  [
    'several groups add up',
    ['--group', 'staff', '--group', '@guests'],
    undefined,
    ['ann', 'bob', 'cyd'],
  ],
  [
    'a user who was never active is inactive',
    ['--inactive-since', '90d'],
    undefined,
    ['ann', 'cyd'],
  ],
  [
    'a user must match all options',
    ['--group', 'staff', '--inactive-since', '90d'],
    'ann\nbob\ncyd\n',
    ['ann'],
  ],
]

for (const [title, flags, list, selected] of CASES) {
  t.test(title, async (t) => {
    const { stdout } = await runUser(t, ['list', '--json', ...flags], list)
    t.strictSame(
      JSON.parse(stdout).items.map(({ name }: { name: string }) => name),
      selected,
    )
  })
}

t.test('a lock with a list of unknown names warns, and changes no user', async (t) => {
  const { code, stdout, stderr, requests } = await runUser(t, ['lock', '--yes'], 'zoe\n')
  t.strictSame([code, stdout], [0, 'No user matches.\n'])
  t.match(stderr, /Warning: Atelier knows no user zoe\./)
  t.strictSame(
    requests.filter((line) => !line.startsWith('GET ')),
    [],
  )
})

t.test('a group without users is an error', async (t) => {
  t.match(await runUser(t, ['lock', '--yes', '--group', 'staf']), {
    code: 1,
    stderr: /No user of Atelier is in a group staf/,
  })
})

t.test('the preview of an erasure shows what the server would refuse', async (t) => {
  const lock = { at: '2020-01-01T00:00:00Z', by: 'boss', reason: null }
  const locked = { access: 'locked', role: null, lock, isAdministrator: false }
  const counts = { sessions: 0, jobs: 1, tokens: 0, schedules: 0 }
  for (const [facts, wanted] of [
    [{}, /would fail: This user still has access.*\n0 of 1 would be erased\.\n/],
    [{ ...locked, isAdministrator: true }, /would fail: .* lock of an administrator/],
    [{ ...locked, counts }, /would fail: This user has sessions or jobs/],
    [locked, /would be erased\n1 of 1 would be erased.*add --yes/],
  ] as const) {
    const lists = { sessions: [], jobs: [], tokens: [], schedules: [] }
    const api = await fakeApi(t, () => [200, { ...user('ann', null), ...lists, ...facts }])
    t.match(await runWith(api.environment, 'user', 'erase', 'ann'), { code: 0, stdout: wanted })
  }
})
