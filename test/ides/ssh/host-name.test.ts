import t from 'tap'
import { hostLabelAmong, sessionsNamed } from '../../../src/ides/ssh/host-name.ts'

const hasEnded = ({ id }: { id: string }) => id.startsWith('old')
const SESSIONS = [
  { id: 'old1', name: 'Zoë: my thesis!' },
  { id: 'a', name: 'zoe my Thesis' },
  { id: 'b', name: 'twin' },
  { id: 'c', name: 'Twin' },
  { id: 'd', name: '論文' },
  { id: 'e', name: 'a' },
  { id: 'old2', name: '-oProxyCommand=$(x)' },
]

t.test('a name means the sessions that run, and an id wins', async (t) => {
  const idsOf = (name: string) => sessionsNamed(SESSIONS, name, hasEnded).map(({ id }) => id)
  t.strictSame(['zoe-my-thesis', 'twin', 'a', '論文', 'x'].map(idsOf), [
    ['a'],
    ['b', 'c'],
    ['a'],
    ['d'],
    [],
  ])
})

t.test('a label is safe in a command line, and means one session', async (t) => {
  t.strictSame(
    SESSIONS.map((session) => hostLabelAmong(SESSIONS, session, hasEnded)),
    ['old1', 'zoe-my-thesis', 'b', 'c', 'd', 'e', 'oproxycommand-x'],
  )
})
