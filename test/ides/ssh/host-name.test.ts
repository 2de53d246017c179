import t from 'tap'
import { hostLabelAmong, sessionNameIn, sessionsNamed } from '../../../src/ides/ssh/host-name.ts'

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

t.test('a label spells out special letters, and also works without them', async (t) => {
  const session = { id: 'a', name: 'Größe Łódź' }
  t.equal(hostLabelAmong([session], session, hasEnded), 'grosse-lodz')
})

t.test("a host name loses the label of its own server, and not another's", async (t) => {
  const hosts = ['v1.2.atelier', 'x.a-org-8443.atelier', 'x.b-org.atelier']
  t.strictSame(
    hosts.map((host) => sessionNameIn(host, 'https://a.org:8443')),
    ['v1.2', 'x', 'x.b-org'],
  )
})

t.test('the beginning of an id means a session, unless it is short or a name', async (t) => {
  const sessions = [
    { id: 'abcd1234', name: null },
    { id: 'abcd5678', name: 'wxyz' },
    { id: 'wxyz0000', name: null },
  ]
  const idsOf = (name: string) => sessionsNamed(sessions, name, hasEnded).map(({ id }) => id)
  t.strictSame(['abcd1', 'abcd', 'abc', 'wxyz'].map(idsOf), [
    ['abcd1234'],
    ['abcd1234', 'abcd5678'],
    [],
    ['abcd5678'],
  ])
})
