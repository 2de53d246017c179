import type { IncomingMessage } from 'node:http'
import t from 'tap'
import type { AuditEvent } from '../../src/audit/audit-event.ts'
import type { AccountAdmission } from '../../src/auth/account-access.ts'
import type { ApiToken } from '../../src/auth/api-token.ts'
import { newBearerToken, tokenFingerprint } from '../../src/auth/bearer.ts'
import { SshAccess } from '../../src/auth/ssh-access.ts'
import { AtelierError } from '../../src/errors.ts'
import type { UserLimits } from '../../src/placement/limits.ts'
import type { Session } from '../../src/sessions/session.ts'

const SECRET = newBearerToken()
const ABOUT = { session: 's1', run: 3, means: 'token', byToken: 't1' }

const request = (query = 'stream=a', authorization = `Bearer ${SECRET}`) =>
  ({ url: `/s/s1/.atelier/ssh?${query}`, headers: { authorization } }) as IncomingMessage

/** Returns a node at which ada may connect to her session s1. Tests change its fields. */
function newNode() {
  const node = {
    token: { id: 't1', user: 'ada', scopes: ['ssh'] } as Partial<ApiToken> | Error,
    standing: { admitted: true, role: 'user' } as AccountAdmission,
    session: { id: 's1', user: 'ada', epoch: 3, state: 'Active' } as Partial<Session> | undefined,
    limits: {} as Partial<UserLimits> | Error,
    isRemembered: false,
    isFromPeer: false,
    address: '192.0.2.1',
    /** Whether each guarded attempt has succeeded. */
    guarded: [] as boolean[],
    followed: new Set<object>(),
    recorded: [] as AuditEvent[],
  }
  const given = async <T>(value: Partial<T> | Error) =>
    value instanceof Error ? Promise.reject(value) : (value as T)
  const follow = (what: object) => {
    node.followed.add(what)
    return () => void node.followed.delete(what)
  }
  const access = new SshAccess({
    apiTokens: {
      verify: () => given<ApiToken>(node.token),
      isRemembered: () => node.isRemembered,
      follow,
    },
    async guard(_request, attempt) {
      const result = await attempt()
      node.guarded.push(result !== undefined)
      return result
    },
    accounts: { of: async () => node.standing },
    signIns: { follow },
    sessions: { get: async () => node.session as Session | undefined },
    userLimits: { of: () => given<UserLimits>(node.limits) },
    clusterKey: { derive: (purpose) => Buffer.from(purpose) },
    audit: { record: (event) => void node.recorded.push(event) },
    clientOf: () => ({ address: node.address }) as never,
    isFromPeer: () => node.isFromPeer,
  })
  return Object.assign(node, { access, admit: (sent = request()) => access.admit(sent, 's1') })
}

t.test("admits the owner, and gives the front the user's host key and rule", async (t) => {
  const node = newNode()
  const { session, sshHeaders } = await node.admit()
  t.equal(session, node.session)
  t.strictSame(sshHeaders, {
    'x-atelier-ssh-seed': Buffer.from('ssh host key ada').toString('hex'),
    'x-atelier-ssh-forwarding': 'yes',
  })
  node.limits = { sshForwarding: false }
  t.has((await node.admit()).sshHeaders, { 'x-atelier-ssh-forwarding': 'no' })
})

t.test('a connection resumes only while all conditions still hold', async (t) => {
  const refusals = {
    ACCOUNT_REFUSED: { standing: { admitted: false, why: 'Locked.' } },
    FORBIDDEN_SCOPE: { token: { id: 't1', user: 'ada', scopes: ['admin', 'sessions'] } },
    SESSION_NOT_FOUND: { session: { user: 'bob', epoch: 3 } },
    SSH_NOT_ALLOWED: { limits: { ssh: false } },
  }
  for (const [reason, change] of Object.entries(refusals)) {
    const node = newNode()
    await node.admit(request('stream=a&key=k'))
    await t.rejects(Object.assign(node, change).admit(), { code: reason })
    const who = { user: node.session?.user, actor: 'ada', address: node.address }
    t.strictSame(node.recorded, [
      { ...who, action: 'session.refused', details: { ...ABOUT, reason } },
    ])
  }
})

t.test('refuses a session that stops or does not exist, and records neither', async (t) => {
  const node = newNode()
  node.session = { user: 'ada', state: 'Stopping' }
  await t.rejects(node.admit(), { code: 'SESSION_ENDED' })
  node.session = undefined
  await t.rejects(node.admit(), { code: 'SESSION_NOT_FOUND' })
  t.strictSame(node.recorded, [])
})

t.test('a wrong token counts against its client, and is recorded once for each', async (t) => {
  const node = newNode()
  const invalid = (node.token = new AtelierError('TOKEN_INVALID'))
  const details = { reason: invalid.message, fingerprint: tokenFingerprint(SECRET) }
  for (const address of ['192.0.2.1', '192.0.2.1', '192.0.2.2'])
    await t.rejects(Object.assign(node, { address }).admit(), { code: 'TOKEN_INVALID' })
  t.strictSame(node.guarded, [false, false, false])
  t.strictSame(node.recorded, [
    { action: 'token.refused', details, address: '192.0.2.1' },
    { action: 'token.refused', details, address: '192.0.2.2' },
  ])
  await t.rejects(node.admit({ headers: {} } as IncomingMessage), { code: 'TOKEN_INVALID' })
})

t.test('neither an outage nor a known token counts against a client', async (t) => {
  const node = newNode()
  await Object.assign(node, { isRemembered: true }).admit()
  Object.assign(node, { isRemembered: false, token: new AtelierError('DATABASE_UNAVAILABLE') })
  await t.rejects(node.admit(), { code: 'DATABASE_UNAVAILABLE' })
  t.strictSame([node.guarded, node.recorded], [[], []])
})

t.test('the first node records each WebSocket, and whether it resumes', async (t) => {
  const node = newNode()
  for (const query of ['stream=a&key=k', 'stream=a'])
    (await node.admit(request(query))).upgraded?.()
  ;(await Object.assign(node, { isFromPeer: true }).admit()).upgraded?.()
  const event = {
    user: 'ada',
    actor: 'ada',
    action: 'session.ssh-connected',
    address: node.address,
  }
  t.strictSame(
    node.recorded,
    [false, true].map((resumed) => ({ ...event, details: { ...ABOUT, connection: 'a', resumed } })),
  )
})

t.test('a WebSocket follows its token and its user until it closes', async (t) => {
  const node = newNode()
  const leave = (await node.admit()).follow(() => t.fail('a closed WebSocket is not ended'))
  t.strictSame([...node.followed], [node.token, { user: 'ada', role: 'user', signIn: undefined }])
  leave()
  node.limits = { ssh: false }
  await node.access.applyLimits()
  t.equal(node.followed.size, 0)
})

t.test('new limits end only the WebSockets that they forbid', async (t) => {
  const node = newNode()
  const ended: string[] = []
  for (const name of ['forwards', 'plain']) {
    node.limits = { sshForwarding: name === 'forwards' }
    ;(await node.admit()).follow(() => ended.push(name))
  }
  const endedBy = async (limits: typeof node.limits) => {
    node.limits = limits
    await node.access.applyLimits()
    return ended.splice(0)
  }
  t.strictSame(await endedBy({ ssh: true, sshForwarding: true }), [])
  t.strictSame(await endedBy(new Error('no name service')), [])
  t.strictSame(await endedBy({ sshForwarding: false }), ['forwards'])
  t.strictSame(await endedBy({ ssh: false }), ['forwards', 'plain'])
})
